using Akka.Smr.Coordination.Etcd.Gateway;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Xunit;
using SessionList = Akka.Smr.Coordination.Protos.Sessions;

namespace Akka.Smr.Coordination.Etcd.Tests.Authentication;

/// <summary>Makes every call as every kind of caller, over gRPC and over JSON.</summary>
public sealed class PermissionTableTests
{
    private const string NoUser = "user name is empty";
    private const string BadToken = "invalid auth token";
    private const string Denied = "permission denied";
    private const string Everything = "open user read write both root";

    // What each call needs; "read", "write" and "both" refer to the prefix a/. Lease 1 has a key there, and lease 2 has one elsewhere.
    private const string Table = """
        open  auth/authenticate {'name':'unknown'}
        open  cluster/member/list {}
        open  maintenance/status {}
        user  maintenance/alarm {}
        root  maintenance/alarm {'action':'DEACTIVATE'}
        user  auth/status {}
        read  kv/range {'key':`a/`,'range_end':`a0`}
        read  kv/range {'key':`a/k`,'serializable':true}
        root  kv/range {'key':`a/`,'range_end':`a1`,'count_only':true}
        root  kv/range {'key':`a/`,'range_end':'AA=='}
        write kv/put {'key':`a/k`}
        both  kv/put {'key':`a/k`,'prev_kv':true}
        write kv/put {'key':`a/k`,'lease':1}
        root  kv/put {'key':`a/x`,'lease':2}
        root  kv/put {'key':`a0`,'principal':{'user':'root'}}
        write kv/deleterange {'key':`a/x`,'range_end':`a/y`}
        both  kv/deleterange {'key':`a/x`,'range_end':`a/y`,'prev_kv':true}
        both  kv/deleterange {'key':`a/x`,'prev_kv':true}
        root  kv/deleterange {'key':`a/x`,'range_end':`b`}
        user  kv/txn {}
        read  kv/txn {'success':[{'request_range':{'key':`a/k`,'serializable':true}}]}
        both  kv/txn {'compare':[{'key':`a/k`}],'success':[{'request_put':{'key':`a/k`}}]}
        root  kv/txn {'compare':[{'key':`a/k`,'range_end':`c`}]}
        write kv/txn {'success':[{'request_txn':{'success':[{'request_delete_range':{'key':`a/k`}}]}}]}
        both  kv/txn {'success':[{'request_txn':{'success':[{'request_put':{'key':`a/k`,'prev_kv':true}}]}}]}
        root  kv/txn {'failure':[{'request_txn':{'failure':[{'request_range':{'key':`b`}}]}}]}
        root  kv/txn {'success':[{'request_txn':{'success':[{'request_put':{'key':`a/k`,'lease':2}}]}}]}
        read  watch {'create_request':{'key':`a/`,'range_end':`a0`}}
        root  watch {'create_request':{'key':`a/`,'range_end':'AA=='}}
        user  lease/grant {'TTL':6000}
        user  lease/keepalive {'ID':1}
        user  lease/leases {}
        user  lease/timetolive {'ID':2}
        read  lease/timetolive {'ID':1,'keys':true}
        root  lease/timetolive {'ID':2,'keys':true}
        both  lock/lock {'name':`a/lock`,'lease':1}
        root  lock/lock {'name':`a/other`,'lease':2}
        root  lock/lock {'name':`b/lock`,'lease':2}
        write lock/unlock {'key':`a/lock/1`}
        root  lock/unlock {'key':`b/lock/2`}
        both  election/campaign {'name':`a/vote`,'lease':1}
        root  election/campaign {'name':`b/vote`,'lease':2}
        read  election/leader {'name':`a/vote`}
        root  election/leader {'name':`b/vote`}
        read  election/observe {'name':`a/vote`}
        root  election/observe {'name':`b/vote`}
        both  election/proclaim {'leader':{'name':`a/vote`,'key':`a/vote/1`,'rev':1,'lease':1}}
        root  election/proclaim {'leader':{'name':`a/vote`,'key':`b/vote/2`,'rev':1}}
        both  election/resign {'leader':{'name':`a/vote`,'key':`a/vote/1`,'rev':1}}
        root  election/resign {'leader':{'name':`a/vote`,'key':`b/vote/2`,'rev':1}}
        write lease/revoke {'ID':1}
        root  lease/revoke {'ID':2}
        root  auth/user/add {'name':'root','options':{'no_password':true}}
        root  auth/user/get {'name':'root'}
        root  auth/role/get {'role':'root'}
        """;

    private static readonly string[] Refusals = [NoUser, BadToken, Denied];

    [Fact]
    public async Task Stored_users_may_make_exactly_the_calls_that_their_roles_permit()
    {
        await using var node = new EtcdNode();
        using var client = new ApiClient(node.Server.Address);
        var root = await client.Enable();
        Caller[] callers =
        [
            new("anonymous", null, "open", NoUser),
            new("garbage", "garbage", "open", BadToken),
            new("root", root, Everything),
            await Add("reader", "READ", "open user read"),
            await Add("writer", "WRITE", "open user write"),
            await Add("owner", "READWRITE", "open user read write both"),
            await Add("revoked", "READWRITE", "open user"),
            await Add("deleted", "READWRITE", "open", BadToken),
            await Add("changed", "READWRITE", "open", BadToken),
        ];
        await client.Run(
            """
            auth/role/delete {'role':'revoked'}
            auth/user/delete {'name':'deleted'}
            auth/user/changepw {'name':'changed','password':'another'}
            """,
            root);
        await Check(node, client, isEnabled: true, callers);

        async Task<Caller> Add(string name, string permission, string rights, string refusal = Denied)
        {
            await client.AddUser(name, permission, root);
            var token = await client.LogIn(name);
            await client.Run($"auth/user/get {{'name':'{name}'}}\nauth/role/get {{'role':'{name}'}}", token);
            return new Caller(name, token, rights, refusal);
        }
    }

    [Fact]
    public async Task Certificate_has_the_rights_of_its_common_name_and_a_user_in_the_settings_has_all()
    {
        using var authority = new TestCertificateAuthority();
        using var certificate = authority.Client();
        await using var node = new EtcdNode($"users {{ admin = secret }}\n{authority.Settings()}");
        using var client = new ApiClient(node.Server.Address, authority.Handler(certificate));
        var admin = await client.LogIn("admin", "secret");
        await Check(node, client, isEnabled: false, new Caller("before enabling", null, "open", NoUser));

        var root = await client.Enable(admin);
        await Check(node, client, isEnabled: true, new Caller("unknown name", null, "open"));
        await client.AddUser("client", "READ", root);
        await Check(
            node, client, isEnabled: true, new("settings", admin, Everything), new("known name", null, "open user read"),
            new("garbage", "garbage", "open", BadToken));

        await client.Run("auth/disable {}", root);
        await Check(node, client, isEnabled: false, new("after disabling", null, "open", NoUser), new("root", root, "open", BadToken));
    }

    [Fact]
    public async Task Member_whose_permissions_may_be_outdated_serves_only_open_calls_and_users_in_the_settings()
    {
        const string Impatient = "groups.coordination.request-timeout = 1 s\n";
        await using var pair = new DurablePair();
        var (first, _) = (pair.Start(0), pair.Start(1));
        var group = Coordination.Get(first).Store.Group;
        await Polling.Until("a member leads", () => group.Status(), static status => status.Leader is { Length: > 0 });
        using var before = new ApiClient(EtcdServer.Get(first).Address);
        await before.AddUser("revoked");
        await before.Run("maintenance/defragment {}");
        await Polling.Until("a snapshot exists", () => group.Status(), static own => own.SnapshotIndex > 0);
        var root = await before.Enable();
        string?[] tokens = [null, "garbage", root, await before.LogIn("revoked")];
        await before.Run("auth/role/delete {'role':'revoked'}", root);
        await group.Backup(pair.PathOf("backup"));

        await CheckClosed("after a crash", Impatient, disk: "first", hasState: true);
        await CheckClosed("as a new member", $"{Impatient}node-name = n1\ngroups.coordination.bootstrap = join", disk: "new");
        await CheckClosed("during a restore", $"{Impatient}groups.coordination.restore-from = \"{pair.PathOf("backup")}\"", disk: "other");

        await pair.Crash();
        using var client = new ApiClient(EtcdServer.Get(pair.Start(0, $"{Impatient}coordination.etcd.users.admin = secret")).Address);
        await Polling.Until("it is live", () => client.Http.GetAsync("livez"), static reply => reply.IsSuccessStatusCode);
        var admin = await client.LogIn("admin", "secret");
        await client.Run("kv/range {'key':`a`,'serializable':true}\nauth/status {}\nmaintenance/snapshot {}", admin);

        async Task CheckClosed(string state, string settings, string disk, bool hasState = false)
        {
            await pair.Crash();
            using var alone = new ApiClient(EtcdServer.Get(pair.Start(0, settings, disk)).Address);
            if (hasState)
            {
                await Polling.Until("it is live", () => alone.Http.GetAsync("livez"), static reply => reply.IsSuccessStatusCode);
                await alone.Run("cluster/member/list {}\nmaintenance/status {}");
            }

            var replies = await Task.WhenAll(
                from row in Rows().Append((Need: "user", Call: "auth/authenticate {'name':'revoked','password':'open sesame'}"))
                where row.Need != "open"
                from token in tokens
                from send in new Func<string, string?, Task<string>>[] { alone.Call, alone.Post }
                select Describe(row.Call, token, send));
            Assert.All(replies, static reply => Assert.Matches("etcdserver: (no leader|request timed out)", reply));

            async Task<string> Describe(string call, string? token, Func<string, string?, Task<string>> send) =>
                $"{state}, {token}: {send.Method.Name} {call} returned {await send(call, token)}";
        }
    }

    /// <summary>The table's rows, and one that needs root for each method that it lacks.</summary>
    private static IEnumerable<(string Need, string Call)> Rows()
    {
        var listed = Table.Split('\n').Select(static row => (Need: row[..5].Trim(), Call: row[6..])).ToList();
        return listed.Concat(ApiClient.Methods.Keys.Except(listed.Select(static row => GatewayRoutes.Methods[ApiClient.PathOf(row.Call)]))
            .Select(static method => ("root", $"{GatewayRoutes.Methods.First(route => route.Value == method).Key} {{}}")));
    }

    private static async Task Check(EtcdNode node, ApiClient client, bool isEnabled, params Caller[] callers)
    {
        var wrong = new List<string>();
        await Prepare(node, isEnabled);
        foreach (var (need, call) in Rows())
        {
            // A login is slow, and reads no token.
            foreach (var caller in ApiClient.PathOf(call) == "auth/authenticate" ? callers[..1] : callers)
            {
                foreach (var send in new Func<string, string?, Task<string>>[] { client.Call, client.Post })
                {
                    var reply = await send(call, caller.Token);
                    var refusal = Array.Find(Refusals, text => reply.Contains(text, StringComparison.Ordinal));
                    if (refusal != (caller.Rights.Contains(need, StringComparison.Ordinal) ? null : caller.Refusal))
                        wrong.Add($"{caller.Name}: {send.Method.Name} {call} returned {reply}");
                    if (ApiClient.PathOf(call) is "lease/revoke" or "auth/disable")
                        await Prepare(node, isEnabled);
                }
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    private static async Task Prepare(EtcdNode node, bool isEnabled)
    {
        var store = node.Coordination.Store;
        if (isEnabled)
            await store.Execute<StoreStatus>(new ChangeAccess { Kind = ChangeAccess.Types.Kind.Enable });
        foreach (var (lease, key) in new[] { (1, "a/vote/1"), (2, "b/vote/2") })
        {
            // A lease from before authentication was enabled could be renewed without a token.
            if ((await store.Query<SessionList>(new GetSessions { Ids = { lease } })).Sessions_.Count > 0)
                await store.Execute<SessionList>(new CloseSession { Id = lease });
            await store.Execute<SessionList>(new OpenSession { Id = lease, TimeToLiveMs = 6_000_000 });
            await store.Execute<PutResponse>(new PutRequest { Key = ByteString.CopyFromUtf8(key), Lease = lease });
        }
    }

    private sealed record Caller(string Name, string? Token, string Rights, string Refusal = Denied);
}
