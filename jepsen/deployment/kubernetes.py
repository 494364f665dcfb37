"""Runs a real Kubernetes API server and controller manager, and stands in for the kubelet."""

import base64
import json
import os
import secrets
import subprocess

from containers import ENTRY_POINT, GATEWAY, Host, eventually, run

PORT = 6443


def start_control_plane(work):
    def background(program, *options):
        with open(work / f'{program}.out', 'w') as log:
            subprocess.Popen([program, *options], cwd=work, stdout=log, stderr=log)

    token = secrets.token_hex()
    (work / 'tokens.csv').write_text(f'{token},admin,admin,system:masters\n')
    run('openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=kubernetes', '-keyout', 'api.key',
        '-out', 'api.crt', '-addext', f'subjectAltName=IP:{GATEWAY}', cwd=work)
    os.environ.update(KUBECONFIG=str(work / 'kubeconfig'), HOME=str(work))
    (work / 'kubeconfig').write_text(json.dumps({
        'apiVersion': 'v1', 'kind': 'Config', 'current-context': 'test',
        'clusters': [{'name': 'test', 'cluster': {'server': f'https://{GATEWAY}:{PORT}', 'certificate-authority': 'api.crt'}}],
        'users': [{'name': 'admin', 'user': {'token': token}}],
        'contexts': [{'name': 'test', 'context': {'cluster': 'test', 'user': 'admin'}}]}))
    background('etcd')
    background('kube-apiserver', '--etcd-servers=http://127.0.0.1:2379', f'--bind-address={GATEWAY}', f'--secure-port={PORT}',
               '--tls-cert-file=api.crt', '--tls-private-key-file=api.key', '--token-auth-file=tokens.csv',
               '--authorization-mode=RBAC', '--service-account-issuer=test', '--service-account-key-file=api.key',
               '--service-account-signing-key-file=api.key', '--service-cluster-ip-range=10.78.0.0/24')
    eventually('the API server is ready', lambda: run('kubectl', 'get', '--raw', '/readyz'))
    background('kube-controller-manager', '--kubeconfig=kubeconfig', '--leader-elect=false', '--secure-port=0',
               '--controllers=statefulset,disruption,root-ca-cert-publisher', '--root-ca-file=api.crt')
    run('kubectl', 'label', 'namespace', 'default', 'pod-security.kubernetes.io/enforce=restricted')


def get(*what):
    return json.loads(run('kubectl', 'get', '--output=json', *what))


def secret(name, key):
    return base64.b64decode(get('secret', name)['data'][key]).decode()


def selected_by(service):
    """Returns the names of the pods that a service selects."""
    labels = ','.join(f'{key}={value}' for key, value in get('service', service)['spec']['selector'].items())
    return [pod['metadata']['name'] for pod in get('pods', '--selector', labels)['items']]


class Pod(Host):
    """Runs a pod that the StatefulSet's controller has created, with the environment and volumes of its spec."""

    def __init__(self, engine, name):
        self.spec = eventually(f'the pod {name} exists', lambda: get('pod', name))['spec']
        super().__init__(engine, f'{self.spec["hostname"]}.{self.spec["subdomain"]}.default.svc.cluster.local')
        volumes = {volume['name']: self._volume(volume) for volume in self.spec['volumes']}
        for container in self.spec['containers']:
            environment = {entry['name']: self._value(entry) for entry in container['env']}
            self.start(container.get('command', [ENTRY_POINT]) + container['args'],
                       {'KUBERNETES_SERVICE_HOST': GATEWAY, 'KUBERNETES_SERVICE_PORT': str(PORT), **environment},
                       {mount['mountPath']: volumes[mount['name']] for mount in container['volumeMounts']},
                       self.spec['securityContext']['runAsUser'])

    def _value(self, entry):
        match entry.get('valueFrom'):
            case None:
                return entry.get('value', '')
            case {'fieldRef': {'fieldPath': 'metadata.name'}}:
                return self.spec['hostname']
            case {'secretKeyRef': reference}:
                return secret(**reference)
        raise NotImplementedError(entry)

    def _volume(self, volume):
        own = f'{self.id}-{volume["name"]}'
        match volume:
            case {'persistentVolumeClaim': {'claimName': claim}}:
                return self.engine.volume(claim)
            case {'emptyDir': _}:
                return self.engine.volume(own)
            case {'configMap': {'name': name}}:
                return self.engine.files(own, get('configmap', name).get('data', {}))
            case {'projected': _}:
                token = run('kubectl', 'create', 'token', self.spec['serviceAccountName'])
                return self.engine.files(own, {'token': token, 'namespace': 'default', **get('configmap', 'kube-root-ca.crt')['data']})
        raise NotImplementedError(volume)

    def passes(self, probe):
        node = self.spec['containers'][0]
        request = node[probe]['httpGet']
        port = next(port['containerPort'] for port in node['ports'] if port['name'] == request['port'])
        return run('curl', '--fail', '--insecure', '--max-time', node[probe]['timeoutSeconds'],
                   f'{request["scheme"]}://{self.address}:{port}{request["path"]}')

    def await_ready(self):
        for probe in ['startupProbe', 'livenessProbe', 'readinessProbe']:
            eventually(f'{self.name} passes its {probe}', lambda: self.passes(probe))
