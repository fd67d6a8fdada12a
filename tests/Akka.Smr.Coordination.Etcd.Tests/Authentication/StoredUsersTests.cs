using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Akka.Smr.Coordination.Protos;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Authentication;

/// <summary>Tests how changes of users and roles reach running calls, and what is stored.</summary>
public sealed class StoredUsersTests
{
    private const string WatchCall = "watch {'create_request':{'key':`a/`,'range_end':`a0`}}";

    [Theory]
    [InlineData("auth/role/revoke {'role':'shop','key':`a/`,'range_end':`a0`}", "permission denied", true)]
    [InlineData("auth/user/revoke {'name':'shop','role':'shop'}", "permission denied", false)]
    [InlineData("auth/user/changepw {'name':'shop','password':'new'}", "invalid auth token", true)]
    public async Task Revocation_ends_watches_observers_and_waiters_before_any_later_change(string revocation, string error, bool writes)
    {
        await using var node = new EtcdNode();
        using var client = new ApiClient(node.Server.Address);
        await client.AddUser("shop");
        var (root, shop) = (await client.Enable(), await client.LogIn("shop"));
        await client.Run("lease/grant {'ID':1,'TTL':600}\nlease/grant {'ID':2,'TTL':600}\nlock/lock {'name':`a/q`,'lease':1}", shop);
        await using var watch = client.Stream("watch {'create_request':{'key':`a/q/1`}}", shop).GetAsyncEnumerator();
        await using var observer = client.Stream("election/observe {'name':`a/q`}", shop).GetAsyncEnumerator();
        await Expect(watch, "created");
        await Expect(observer, "kv");
        var waiter = client.Post("lock/lock {'name':`a/q`,'lease':2}", shop);
        await Polling.Until("the waiter is queued", () => node.Coordination.Keys.Get("a/q/2"), static key => key is not null);

        await client.Run("auth/role/add {'name':'unrelated'}\nkv/put {'key':`a/q/1`,'lease':1}", root);
        await Expect(watch, "events");
        await Expect(observer, "kv");
        Assert.Contains("TTL", await client.Post("lease/keepalive {'ID':1}", shop), StringComparison.Ordinal);

        await client.Run(writes ? $"{revocation}\nkv/put {{'key':`a/q/1`,'lease':1}}" : revocation, root);
        await Expect(watch, error);
        Assert.False(await watch.MoveNextAsync());
        await Expect(observer, error);
        Assert.Contains(error, await waiter, StringComparison.Ordinal);
        Assert.Null(await node.Coordination.Keys.Get("a/q/2"));
        Assert.DoesNotContain("TTL", await client.Post("lease/keepalive {'ID':1}", shop), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Anonymous_watch_misses_a_write_that_directly_follows_enabling_and_is_told_to_reconnect()
    {
        await using var node = new EtcdNode();
        using var client = new ApiClient(node.Server.Address);
        await client.AddUser("root");
        await using var watch = client.Stream(WatchCall).GetAsyncEnumerator();
        await Expect(watch, "created");
        await node.Coordination.Store.Execute<StoreStatus>(new ChangeAccess { Kind = ChangeAccess.Types.Kind.Enable });
        await node.Coordination.Keys.Put("a/secret", "1");
        await Expect(watch, "\"grpc_code\":14");
    }

    [Fact]
    public async Task Backup_restores_users_permissions_and_tokens()
    {
        var folder = Directory.CreateTempSubdirectory("akka-smr-etcd-");
        var file = $"{folder.FullName.Replace('\\', '/')}/store.backup";
        await using var first = new EtcdNode();
        using var before = new ApiClient(first.Server.Address);
        await before.AddUser("shop");
        var root = await before.Enable();

        // More than one page of names, and more than one part of a snapshot.
        var roles = Enumerable.Range(100, 300).Select(static number => $"{number}".PadRight(250, 'x')).ToList();
        await Task.WhenAll(roles.Select(role =>
            first.Coordination.Store.Execute<StoreStatus>(new ChangeAccess { Kind = ChangeAccess.Types.Kind.AddRole, Role = role })));
        await first.Coordination.Store.Group.Backup(file);

        await using var second = new EtcdNode("", $"restore-from = \"{file}\"");
        using var after = new ApiClient(second.Server.Address);
        await second.InitializeAsync();
        var shop = await after.LogIn("shop");
        await after.Run("kv/put {'key':`a/k`}", shop);
        Assert.StartsWith("403", await after.Post("kv/put {'key':`b`}", shop), StringComparison.Ordinal);
        Assert.EndsWith(
            ApiClient.Json($"['{string.Join("','", roles)}','root','shop']}}"), await after.Post("auth/role/list {}", root),
            StringComparison.Ordinal);
        folder.Delete(recursive: true);
    }

    [EtcdFact]
    public async Task Etcdctl_manages_users_and_roles_as_on_etcd()
    {
        await using var servers = new ComparedServers();
        await servers.InitializeAsync();
        await servers.Compare("""
            auth enable
            user add root:pw
            user add shop --no-password
            user add shop --no-password
            user grant-role shop none
            role add shop
            role add shop
            role grant-permission shop read b c
            role grant-permission shop write --prefix a/
            role grant-permission shop readwrite --prefix a/
            role grant-permission shop read --from-key x
            role revoke-permission shop b
            role get shop
            role revoke-permission shop b c
            role get shop
            role get none
            user revoke-role shop shop
            user grant-role shop shop
            user get shop --detail
            role delete shop
            user get shop
            user delete none
            user list
            auth enable
            get a
            --user root:wrong get a
            --user root:pw user delete root
            --user root:pw user revoke-role root root
            --user root:pw auth disable
            role list
            """);
    }

    private static async Task Expect(IAsyncEnumerator<string> stream, string text)
    {
        Assert.True(await stream.MoveNextAsync());
        Assert.Contains(text, stream.Current, StringComparison.Ordinal);
    }
}
