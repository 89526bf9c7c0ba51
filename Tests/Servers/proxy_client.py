"""The Smart Proxy's clients: certificates as Foreman's authority makes them, and its requests."""

import http.client
import json
import ssl
import subprocess
import urllib.parse

from rig.errors import Refused

FOREMAN = 'foreman.example.com'
CONFIGURATION = '''
[smart_proxy]
enabled = true
listen = ["{address}:{port}"]
certificate_file = "{files}/{name}.pem"
key_file = "{files}/{name}.key"
ca_file = "{files}/ca.pem"
trusted_hosts = ["foreman.example.com"]
probe = {probe}
{more}
'''


def openssl(*words):
    """Runs OpenSSL's own program."""
    subprocess.run(['openssl', *words], check=True, capture_output=True, text=True, timeout=60)


class Authority:
    """The certificate authority of Foreman and its proxies."""

    def __init__(self, directory):
        self.directory = directory
        directory.mkdir(exist_ok=True)
        self.make_root('ca')

    def make_root(self, name):
        """Makes a certificate authority of this name."""
        openssl('req', '-x509', '-nodes', '-days', '30', '-subj', '/CN=' + name, '-newkey', 'ec',
                '-pkeyopt', 'ec_paramgen_curve:P-256', '-keyout', str(self.directory / (name + '.key')),
                '-out', str(self.directory / (name + '.pem')))

    def make(self, name, subject=None, alternative=None, authority='ca'):
        """Makes a certificate in files of this name, which is also its common name by default."""
        file = self.directory / name
        openssl('req', '-nodes', '-subj', subject or '/CN=' + name, '-newkey', 'ec', '-pkeyopt',
                'ec_paramgen_curve:P-256', '-keyout', str(file) + '.key', '-out', str(file) + '.csr')
        extensions = str(file) + '.ext'
        with open(extensions, 'w', encoding='ascii') as text:
            text.write('subjectAltName={0}\n'.format(alternative or 'DNS:' + name))
        openssl('x509', '-req', '-in', str(file) + '.csr', '-days', '30', '-CAcreateserial',
                '-CA', str(self.directory / (authority + '.pem')),
                '-CAkey', str(self.directory / (authority + '.key')),
                '-extfile', extensions, '-out', str(file) + '.pem')
        (self.directory / (name + '.key')).chmod(0o600)


class Client:
    """A client of a Smart Proxy: over HTTPS, with a certificate or without, or over HTTP."""

    def __init__(self, address, port, files, name=FOREMAN, is_secure=True, authority='ca'):
        self.address, self.port = address, port
        self.context = None
        if is_secure:
            self.context = ssl.create_default_context(cafile=str(files / (authority + '.pem')))
            if name:
                self.context.load_cert_chain(
                    str(files / (name + '.pem')), str(files / (name + '.key')))

    def connect(self, timeout=60):
        """A new connection."""
        if self.context:
            return http.client.HTTPSConnection(
                self.address, self.port, timeout=timeout, context=self.context)
        return http.client.HTTPConnection(self.address, self.port, timeout=timeout)

    def ask(self, method, path, form=None, headers=None, body=None, connection=None):
        """Sends a request; returns (status, body as text, headers)."""
        own = connection or self.connect()
        headers = {'Accept': 'application/json', 'X-Request-Id': '6bd98bde-0000', **(headers or {})}
        if form is not None:
            body = urllib.parse.urlencode(form)
            headers['Content-Type'] = 'application/x-www-form-urlencoded'
        try:
            own.request(method, path, body, headers)
            response = own.getresponse()
            return response.status, response.read().decode(), dict(response.getheaders())
        finally:
            if not connection:
                own.close()

    def get(self, path):
        """The answer to GET, read as JSON; its status has to be 200."""
        status, text, _ = self.ask('GET', path)
        if status != 200:
            raise Refused(path, status, text)
        return json.loads(text)

    def expect(self, wanted, method, path, form=None):
        """Sends a request; returns the answer's body. The status has to be one of those wanted."""
        status, text, _ = self.ask(method, path, form)
        if status not in (wanted if isinstance(wanted, tuple) else (wanted,)):
            raise RuntimeError('{0} {1} {2}: {3} {4}, wanted {5}'.format(
                method, path, form, status, text, wanted))
        return text


def reverse(address):
    """The owner name of an address's PTR record."""
    return '.'.join(reversed(address.split('.'))) + '.in-addr.arpa'
