package services_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"path"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/providers/aws/awstest"
)

// redirect answers requests to another region as S3 does.
func redirect(ctx context.Context, r awstest.Request, next awstest.Handler) *awstest.Response {
	if r.Region == region {
		return next(ctx, r)
	}
	return &awstest.Response{Status: http.StatusMovedPermanently, Header: http.Header{"X-Amz-Bucket-Region": {region}}}
}

func TestBucketOfAnotherRegion(t *testing.T) {
	c := newCloud(t)
	bucket := c.created("S3Bucket", nil)
	c.newRun()
	c.script("s3.*", 0, redirect)
	bucket.Region = "us-east-1"
	c.wantFault(bucket.interrupted().create(), model.FaultConflict, "is in "+region) // D18

	c.newRun()
	c.script("s3.*", 0, redirect)
	policy := c.node("S3BucketPolicy", values{"statements": allowing("s3:GetObject")})
	policy.Region = "us-east-1"
	c.must(policy.create())
	c.must(policy.delete())
	c.wantSent("HeadBucket GetBucketPolicy PutBucketPolicy DeleteBucketPolicy")
}

func TestBucketOfAnotherAccount(t *testing.T) {
	c := newCloud(t)
	n := c.created("S3Bucket", nil)
	c.byHand("s3.PutObject", c.name+"/theirs", "precious")
	c.script("s3.*", 0, func(ctx context.Context, r awstest.Request, next awstest.Handler) *awstest.Response {
		if r.Header.Get("X-Amz-Expected-Bucket-Owner") == c.Account {
			return awstest.Fail(403, "AccessDenied", "other owner")(ctx, r, next)
		}
		return next(ctx, r)
	})
	for _, err := range []error{n.readError(), n.delete(), n.update(values{"force_destroy": true}), n.delete(), n.interrupted().create()} {
		c.wantFault(err, model.FaultAccessDenied, "other owner")
	}
	c.wantText(c.byHand("s3.GetObject", c.name+"/theirs", ""), "precious")
}

// D19
func TestBucketOutputsFollowThePartition(t *testing.T) {
	for in, want := range map[string][2]string{"us-east-1": {"aws", "com"}, "cn-north-1": {"aws-cn", "com.cn"}, "us-gov-west-1": {"aws-us-gov", "com"}} {
		c := newCloud(t)
		n := c.node("S3Bucket", nil)
		n.Region = in
		c.must(n.create())
		n.wantLive(values{"objects_arn": "arn:" + want[0] + ":s3:::" + c.name + "/*", "regional_domain_name": c.name + ".s3." + in + ".amazonaws." + want[1]})
	}
}

// D9
func TestBucketSettingsDoNotDrift(t *testing.T) {
	c := newCloud(t)
	n := c.created("S3Bucket", nil)
	off := values{"encryption": nil, "block_public_access": false}
	n.Inputs["encryption"] = nil
	n.wantLive(values{"encryption": nil}) // AES256 is live
	c.must(n.update(off))
	n.wantLive(off)
	const keyARN = "arn:aws:kms:eu-north-1:111111111111:key/k1"
	c.must(n.update(values{"encryption": "aws:kms", "kms_key_id": keyARN}))
	for declared, want := range map[string]string{"k1": "k1", keyARN: keyARN, "k2": keyARN} {
		n.Inputs["kms_key_id"] = declared
		n.wantLive(values{"kms_key_id": want})
	}
}

func TestBucketUpdateKeepsWhatTheInputsCannotExpress(t *testing.T) {
	c := newCloud(t)
	n := c.created("S3Bucket", values{"encryption": "aws:kms", "block_public_access": false})
	c.byHand("s3.PutPublicAccessBlock", c.name+"?publicAccessBlock",
		"<PublicAccessBlockConfiguration><IgnorePublicAcls>true</IgnorePublicAcls></PublicAccessBlockConfiguration>")
	c.byHand("s3.PutBucketEncryption", c.name+"?encryption", "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"+
		"<SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>by-hand</KMSMasterKeyID></ApplyServerSideEncryptionByDefault>"+
		"<BucketKeyEnabled>true</BucketKeyEnabled></Rule></ServerSideEncryptionConfiguration>")
	c.must(n.update(values{"versioning": true}))
	c.wantText(c.byHand("s3.GetPublicAccessBlock", c.name+"?publicAccessBlock", ""), "<IgnorePublicAcls>true")
	for _, kept := range []string{"by-hand", "<BucketKeyEnabled>true"} {
		c.wantText(c.byHand("s3.GetBucketEncryption", c.name+"?encryption", ""), kept)
	}

	n.Prior.Inputs["kms_key_id"] = "by-hand" // a key that the config drops is removed
	c.must(n.update(nil))
	n.Inputs["kms_key_id"] = "by-hand"
	n.wantLive(values{"kms_key_id": nil})
}

func TestUntaggedBucket(t *testing.T) {
	c := newCloud(t)
	n := c.node("S3Bucket", values{"force_destroy": true})
	c.script("s3.PutBucketTagging", 2, awstest.Fail(404, "NoSuchBucket", "not visible yet"))
	c.script("s3.PutBucketTagging", 0, awstest.Fail(403, "AccessDenied", "no"))
	c.wantFault(n.create(), model.FaultAccessDenied, "PutBucketTagging")
	if n.Prior.Outputs["name"] != c.name {
		t.Errorf("a partial create gave %v", n.Prior.Outputs)
	}
	c.Reset()
	c.wantFault(c.node("S3Bucket", nil).create(), model.FaultAlreadyExists, "not created for this node") // a first try
	c.byHand("s3.PutObject", c.name+"/data", "x")
	c.wantFault(n.create(), model.FaultAlreadyExists, "not created for this node") // somebody uses it
	c.must(n.delete())
	c.byHand("s3.DeleteObject", c.name+"/data", "")
	c.must(n.create())
}

func TestForceDestroy(t *testing.T) {
	c := newCloud(t)
	n := c.created("S3Bucket", values{"versioning": true})
	for _, operation := range []string{"s3.PutObject", "s3.PutObject", "s3.DeleteObject"} {
		c.byHand(operation, c.name+"/a", "")
	}
	c.wantFault(n.delete(), model.FaultConflict, "force_destroy")
	n.Inputs["force_destroy"] = true
	c.script("s3.DeleteObjects", 1, awstest.Respond(200, "<DeleteResult><Error><Key>a</Key><Message>locked</Message></Error></DeleteResult>"))
	c.wantFault(n.delete(), model.FaultConflict, "locked")
	c.Reset()
	c.script("s3.ListObjectVersions", 1, awstest.Respond(200, "<ListVersionsResult>"+strings.Repeat("<Version><Key>k</Key></Version>", 1001)+"</ListVersionsResult>"))
	c.script("s3.DeleteObjects", 2, awstest.Respond(200, "<DeleteResult/>"))
	c.must(n.delete())
	c.wantSent("GetBucketTagging ListObjectVersions DeleteObjects DeleteObjects ListObjectVersions DeleteObjects ListObjectVersions DeleteBucket")
}

func TestBucketPolicyErrors(t *testing.T) {
	c := newCloud(t)
	n := c.node("S3BucketPolicy", values{"statements": allowing("s3:GetObject")})
	n.wantLive(nil) // no bucket
	c.created("S3Bucket", nil)
	c.script("s3.PutBucketPolicy", 2, awstest.Fail(400, "MalformedPolicy", "Invalid principal in policy"))
	c.must(n.create())
	c.script("s3.PutBucketPolicy", 1, awstest.Fail(403, "AccessDenied", "Access Denied"))
	c.wantFault(n.update(nil), model.FaultAccessDenied, "blocks public access")
}

// files puts names and contents into the source and the manifest of a folder.
func (n node) files(contents map[string]string) node {
	manifest := values{}
	for name, content := range contents {
		manifest[name] = fmt.Sprintf("%x", sha256.Sum256([]byte(content)))
	}
	n.Source, n.Inputs["source_path"], n.Inputs["manifest"] = sourcetree.Texts(contents), ".", manifest
	return n
}

func TestFolderUploadsTheDifference(t *testing.T) {
	c := newCloud(t)
	c.node("S3Folder", nil).wantLive(nil) // no bucket
	c.created("S3Bucket", nil)
	types := map[string]string{"a b.HTML": "text/html", "x.js": "text/javascript", "x.js.gz": "application/octet-stream"}
	n := c.node("S3Folder", values{"prefix": "v1/"}).files(types)
	c.must(n.create())
	for _, r := range c.Requests("*") {
		if got := r.Header.Get("Content-Type"); got != types[path.Base(r.URL.Path)] {
			t.Errorf("%s is %s", r.URL.Path, got)
		}
	}
	c.wantSent("PutObject PutObject PutObject")
	c.must(n.update(values{"source_path": "./"}))
	c.wantSent("")
	c.must(n.files(map[string]string{"a b.HTML": "text/html", "x.js": ""}).update(nil))
	c.wantSent("PutObject DeleteObjects")

	c.script("s3.PutObject", 1, awstest.Fail(403, "AccessDenied", "no"))
	c.wantFault(n.update(values{"cache_control": "no-cache"}), model.FaultAccessDenied, "PutObject")
	c.must(n.update(nil))
	c.wantSent("PutObject PutObject PutObject") // both, and again the one that failed
	n.wantLive(values{"manifest": n.Inputs["manifest"], "uploaded": n.Prior.Outputs["uploaded"]})
}

// D13, D21
func TestFolderUploadsOnlyWhatWasPlanned(t *testing.T) {
	c := newCloud(t)
	c.created("S3Bucket", nil)
	for file, says := range map[string]string{"a": "does not have the content", "b": "not there", "../etc/passwd": "outside"} {
		n := c.node("S3Folder", nil).files(map[string]string{"a": "changed"})
		n.Inputs["manifest"] = values{file: "00"}
		c.wantFault(n.create(), model.FaultValidation, says)
	}
	c.wantSent("")
}

func TestFolderLeavesOtherObjectsAlone(t *testing.T) {
	c := newCloud(t)
	c.created("S3Bucket", nil)
	c.byHand("s3.PutObject", c.name+"/theirs", "precious")
	n := c.node("S3Folder", nil).files(map[string]string{"ours": "x"})
	c.must(n.create())
	c.wantFault(n.files(map[string]string{"ours": "x", "theirs": "x"}).update(nil), model.FaultAlreadyExists, "'theirs'")
	c.must(n.interrupted().delete())
	n.wantLive(nil)
	c.wantText(c.byHand("s3.GetObject", c.name+"/theirs", ""), "precious")
}

func TestPanicInAnUploadIsAnError(t *testing.T) {
	c := newCloud(t)
	c.created("S3Bucket", nil)
	n := c.node("S3Folder", nil).files(map[string]string{"a": "x"})
	n.Progress = func(string) { panic("while reporting a retry") }
	c.script("s3.PutObject", 1, awstest.InternalError())
	c.wantText(fmt.Sprint(n.create()), "panicked: while reporting a retry")
}
