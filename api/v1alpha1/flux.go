package v1alpha1

// FluxSource takes a configuration from the archive that a Flux source publishes. A new
// revision is planned at once.
type FluxSource struct {
	FluxReference `json:",inline"`

	// Path is the folder of the source that is the project's root: components, atlantide.lock
	// and the files that resources read are found in it, and nothing outside it is visible.
	// Absent means the top folder.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('/') && !('/' + self + '/').contains('/../')",message="path must be relative and must not contain '..'"
	Path string `json:"path,omitempty"`

	// Entrypoint is the file that is evaluated, relative to Path.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('/') && !('/' + self + '/').contains('/../')",message="entrypoint must be relative and must not contain '..'"
	Entrypoint string `json:"entrypoint"`
}

// FluxReference names a Flux source object.
type FluxReference struct {
	// APIVersion of the object. Absent means source.toolkit.fluxcd.io/v1.
	// +optional
	// +kubebuilder:validation:Enum="source.toolkit.fluxcd.io/v1"
	APIVersion string `json:"apiVersion,omitempty"`

	// Kind of the object.
	// +required
	// +kubebuilder:validation:Enum=GitRepository;OCIRepository;Bucket;ExternalArtifact
	Kind string `json:"kind"`

	// Name of the object.
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	Name string `json:"name"`

	// Namespace of the object. Absent means that of the referring object; any other is
	// refused unless the operator runs with --allow-cross-namespace.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Namespace string `json:"namespace,omitempty"`
}
