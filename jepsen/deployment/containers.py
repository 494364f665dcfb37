"""Stands in for a container engine: runs the package in namespaces, in a root like the image's.

The caller has network, mount and process namespaces of its own, so nothing here outlives it.
"""

import itertools
import os
import shlex
import signal
import subprocess
import time

GATEWAY = '10.77.0.1'
USER = 999
ENTRY_POINT = '/opt/mainstay/bin/in-container'
IMAGE_ENVIRONMENT = {'PATH': '/usr/sbin:/usr/bin', 'PGHOST': '127.0.0.1', 'PGPASSFILE': '/tmp/operator/pgpass', 'LANG': 'C.UTF-8'}
MOUNT_POINTS = ['usr', 'proc', 'dev', 'tmp', 'data', 'opt/mainstay', 'var/lib/postgresql/data']


def run(*command, **options):
    """Returns a command's output. Raises an error that holds the output if the command fails."""
    done = subprocess.run([str(word) for word in command], text=True, capture_output=True, timeout=300, **options)
    assert done.returncode == 0, f'{command}: {done.stdout}{done.stderr}'
    return done.stdout.strip()


def eventually(what, condition, seconds=240):
    """Returns the first true result of a condition, which may fail with AssertionError until then."""
    deadline, last = time.monotonic() + seconds, None
    while time.monotonic() < deadline:
        try:
            if last := condition():
                return last
        except AssertionError as error:
            last = error
        time.sleep(1)
    raise AssertionError(f'never happened: {what} ({last})')


class Engine:
    """Has the image, the network, and the names of the hosts."""

    def __init__(self, work, archive):
        self.work = work
        self.numbers = itertools.count(2)
        self.addresses = {}
        self.package = self.volume('package')
        run('tar', '--extract', '--strip-components=1', '--file', archive, '--directory', self.package)
        self.publish()
        run('sh', '-ec', f'''mount -t tmpfs none /run; mount --bind {work}/hosts /etc/hosts; ip link set lo up
            ip link add br0 address 02:00:00:00:00:01 type bridge; ip address add {GATEWAY}/24 dev br0; ip link set br0 up''')

    def volume(self, name, owner=USER):
        path = self.work / name
        if not path.exists():
            path.mkdir()
            os.chown(path, owner, owner)
        return path

    def files(self, name, contents):
        """Returns a volume that holds exactly these files, and that the node cannot write."""
        path = self.volume(name, owner=0)
        for old in path.iterdir():
            old.unlink()
        for file, text in contents.items():
            (path / file).write_text(text)
        return path

    def publish(self):
        lines = [f'{address} {name}\n' for name, address in {'localhost': '127.0.0.1', **self.addresses}.items()]
        # The file is overwritten in place, so that no reader finds it empty.
        with open(os.open(self.work / 'hosts', os.O_CREAT | os.O_WRONLY, 0o644), 'w') as hosts:
            hosts.write(''.join(lines).ljust(2000))


class Host:
    """A network namespace with an address that was never used before, and its containers."""

    def __init__(self, engine, name):
        self.engine, self.name, self.containers = engine, name, []
        number = next(engine.numbers)
        self.id, self.address = f'host{number}', f'10.77.0.{number}'
        self.log_file = engine.work / f'{self.id}-{name}.log'
        run('sh', '-ec', f'''ip netns add {self.id}; ip link add {self.id} type veth peer name eth0 netns {self.id}
            ip link set {self.id} master br0 up; ip -n {self.id} address add {self.address}/24 dev eth0
            ip -n {self.id} link set eth0 up; ip -n {self.id} link set lo up''')
        engine.addresses[name] = self.address
        engine.publish()

    def start(self, command, environment, volumes, user):
        """Runs a command as process 1 of a new root. The programs in /usr are this machine's."""
        root = self.engine.volume(f'{self.id}-root{len(self.containers)}', owner=0)
        for folder in [*MOUNT_POINTS, 'etc', *volumes]:
            (root / folder.lstrip('/')).mkdir(parents=True, exist_ok=True)
        for folder in ['bin', 'sbin', 'lib', 'lib64']:
            (root / folder).symlink_to(f'usr/{folder}')
        (root / 'tmp').chmod(0o1777)
        for file, text in {'passwd': f'root:x:0:0::/:\nmainstay:x:{USER}:{USER}::/:\n', 'hosts': '',
                           'group': f'root:x:0:\nmainstay:x:{USER}:\n', 'nsswitch.conf': 'hosts: files\n'}.items():
            (root / 'etc' / file).write_text(text)
        fixed = {'/usr': '/usr', '/opt/mainstay': self.engine.package, '/etc/hosts': '/etc/hosts'}
        script = [f'hostname {self.name.split(".")[0]}', f'mount --bind {root} {root}',
                  f'mount -t proc proc {root}/proc', f'mount --rbind /dev {root}/dev',
                  *(f'mount --bind -o ro {source} {root}{target}' for target, source in fixed.items()),
                  *(f'mount --bind {source} {root}{target}' for target, source in volumes.items()),
                  f'exec chroot --userspec={user}:{user} {root} {shlex.join(command)}']
        with open(self.log_file, 'a') as log:
            self.containers.append(subprocess.Popen(
                ['ip', 'netns', 'exec', self.id, 'unshare', '--uts', '--mount', '--pid', '--fork', 'sh', '-ec', '\n'.join(script)],
                env={**IMAGE_ENVIRONMENT, **environment}, stdin=subprocess.DEVNULL, stdout=log, stderr=log))

    def inside(self, *command):
        return run('ip', 'netns', 'exec', self.id, *command, env=IMAGE_ENVIRONMENT)

    def execute(self, *command):
        """Runs a command in the first container, as `kubectl exec` does."""
        process = run('pgrep', '--parent', self.containers[0].pid)
        return run('nsenter', '--target', process, '--net', '--pid', '--root', '--wd', '--setuid', USER, '--setgid', USER, *command,
                   env=IMAGE_ENVIRONMENT)

    def await_log(self, text):
        eventually(f'{self.name} says: {text}', lambda: text in self.log_file.read_text())

    def stop(self, how=signal.SIGKILL):
        """Ends the containers and takes the address away. Returns the exit code of the first container."""
        for container in self.containers:
            if container.poll() is None:
                for pid in run('pgrep', '--parent', container.pid).split():
                    os.kill(int(pid), how)
        codes = [container.wait(60) for container in self.containers]
        run('sh', '-ec', f'ip link delete {self.id}; ip netns delete {self.id}')
        del self.engine.addresses[self.name]
        self.engine.publish()
        return codes[0]
