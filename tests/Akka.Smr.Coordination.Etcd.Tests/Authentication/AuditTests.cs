using System.Collections.Concurrent;
using Akka.Event;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Akka.Smr.Observability;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Authentication;

/// <summary>Tests the audit lines of etcd's port, and the limit on refusals that all ports share.</summary>
public sealed class AuditTests
{
    private readonly ConcurrentQueue<string> _lines = new();

    [Fact]
    public async Task Changes_refusals_and_backups_are_logged_with_their_callers_but_reads_and_passwords_are_not()
    {
        await using var node = new EtcdNode();
        using var client = new ApiClient(node.Server.Address);
        await client.AddUser("shop");
        var (root, shop) = (await client.Enable(), await client.LogIn("shop"));
        AuditTrail.Of(node.System).Write = Write;

        await client.Run("kv/put {'key':`a/k`}\nauth/user/get {'name':'shop'}", shop);
        await client.Call("auth/user/changepw {'name':'shop','password':'another'}", shop);
        await client.Post("watch {'create_request':{'key':`b`}}", shop);
        await client.Post("kv/range {'key':`a`}", $"{root[..^4]}AAAA");
        await client.Post("auth/authenticate {'name':'forged\\nline','password':'guess'}");
        await client.Post("auth/role/grant {'name':'none','perm':{'key':`a/`,'range_end':`a0`}}", root);
        await client.Stream("maintenance/snapshot {}", root).ToListAsync();

        const string Grant = "etcd's RoleGrantPermission Read [\"a/\", \"a0\") to \"none\"";
        Assert.Equal(
            [
                "W user \"shop\" at 127.0.0.1 was denied etcd's UserChangePassword \"shop\": etcdserver: permission denied",
                "W user \"shop\" at 127.0.0.1 was denied etcd's Watch: etcdserver: permission denied",
                "W invalid token at 127.0.0.1 was denied etcd's Range: etcdserver: invalid auth token",
                "W anonymous at 127.0.0.1 was denied etcd's Authenticate as \"forged line\": "
                    + "etcdserver: authentication failed, invalid user ID or password",
                $"I user \"root\" at 127.0.0.1 requests {Grant}",
                $"I user \"root\" at 127.0.0.1: {Grant} ended with status FailedPrecondition. etcdserver: role name not found",
                "I user \"root\" at 127.0.0.1 requests etcd's Snapshot (a backup)",
                "I user \"root\" at 127.0.0.1: etcd's Snapshot (a backup) ended with status OK.",
            ],
            _lines);
    }

    [Fact]
    public async Task Password_for_a_user_without_one_is_accepted_as_in_etcd_and_admits_no_login()
    {
        await using var node = new EtcdNode();
        using var client = new ApiClient(node.Server.Address);
        var root = await client.Enable();
        AuditTrail.Of(node.System).Write = Write;

        await client.Run("auth/user/add {'name':'a','options':{'no_password':true}}\nauth/user/changepw {'name':'a','password':'b'}", root);

        Assert.Contains("has no effect", Assert.Single(_lines, static line => line[0] == 'W'), StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidOperationException>(() => client.LogIn("a", "b"));
    }

    [Fact]
    public async Task Certificate_of_another_authority_is_logged_with_its_subject()
    {
        using TestCertificateAuthority own = new(), other = new();
        using var foreign = other.Client();
        await using var node = new EtcdNode(own.Settings());
        AuditTrail.Of(node.System).Write = Write;
        using var client = new ApiClient(node.Server.Address, own.Handler(foreign));

        await Assert.ThrowsAsync<HttpRequestException>(() => client.Post("kv/range {'key':`a`}"));

        Assert.StartsWith("W certificate CN=client at 127.0.0.1 was denied etcd's port", _lines.First(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Quick")]
    public void Refusals_beyond_the_limits_are_counted_and_one_address_hides_no_other()
    {
        var timers = new List<Action>();
        var trail = new AuditTrail(Write, (_, action) => timers.Add(action));
        foreach (var address in Enumerable.Repeat("noisy", 500).Concat(Enumerable.Range(0, 100).Select(static number => $"{number}")))
            trail.Refuse("anonymous", address, "a login");
        trail.Record("a change");
        Assert.Equal(AuditTrail.RefusalsPerWindow + 1, _lines.Count);
        Assert.Contains("W anonymous at 0 was denied a login", _lines);
        _lines.Clear();

        Assert.Single(timers)();
        trail.Refuse("anonymous", "noisy", "a login");

        Assert.Equal(
            ["W 500 further refusals within 10 s were not logged. 490 at noisy.", "W anonymous at noisy was denied a login"], _lines);
    }

    private void Write(LogLevel level, string line) => _lines.Enqueue($"{level.ToString()[0]} {line}");
}
