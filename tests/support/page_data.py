"""Reads the data that a web page of Wavetank embeds."""

import base64
import gzip
import json
import re


def data_of(page):
    """Only the element "data" is read: a part of the embedded simulator can look like base64."""
    data = base64.b64decode(re.search(r'id="data">([^<]*)<', page)[1])
    return json.loads(gzip.decompress(data) if data[0] == 0x1F else data)


def page_run(path):
    """The data of the page's only run."""
    return data_of(path.read_text())["documents"][0]
