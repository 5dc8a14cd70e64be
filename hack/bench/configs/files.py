"""A loop of small files in one folder: what is measured is making them durable."""

from atlantide.core import Stack
from atlantide.providers.local import File

with Stack("s", region="eu-west-1"):
    for i in range(int(atlantide.input("nodes"))):
        File(f"f{i}", path=f"out/{i}.txt", content=f"file {i}\n")
