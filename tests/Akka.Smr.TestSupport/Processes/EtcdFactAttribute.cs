using Xunit;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>
/// A test that runs against a real etcd. It is skipped with a reason if etcd or etcdctl is not on PATH. Other tests check etcd's recorded
/// replies without those programs.
/// </summary>
public sealed class EtcdFactAttribute : FactAttribute
{
    public EtcdFactAttribute()
    {
        if (Programs.Etcd is null || Programs.Etcdctl is null)
            Skip = "etcd and etcdctl are not both on PATH: install Debian's etcd-server and etcd-client.";
    }
}
