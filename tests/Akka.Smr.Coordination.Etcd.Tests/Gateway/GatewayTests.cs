using System.IO.Pipelines;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Akka.Smr.Coordination.Etcd.Gateway;
using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Akka.Smr.Coordination.Protos;
using CsCheck;
using Grpc.Core;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Gateway;

/// <summary>Tests the JSON gateway.</summary>
public sealed class GatewayTests(EtcdNode node) : IClassFixture<EtcdNode>
{
    private const string Script = """
        lease/grant {'TTL':600,'ID':'7'}
        lease/grant {'TTL':600,'ID':7}
        lease/keepalive {'ID':7}
        lease/keepalive {'ID':8}
        lease/leases {}
        kv/put {'key':`a`,'value':`>>>???`,'lease':'7','retry':null,'unknown':[1]}
        kv/lease/timetolive {'ID':7,'keys':true}
        kv/put {'key':`a`,'value':`2`,'prevKv':true}
        kv/put {'key':`b`}
        kv/put {'key':`b`,'lease':8}
        kv/put
        kv/range {'key':`a`,'range_end':`c`,'sort_order':'DESCEND','sort_target':0,'limit':1}
        kv/range {'key':`none`}
        kv/range {'key':`a`,'revision':99}
        kv/txn {'compare':[{'key':`a`,'target':'MOD','mod_revision':'3'}],'success':[{'request_put':{'key':`c`}}]}
        kv/txn {'compare':[{'key':`a`,'target':'CREATE','create_revision':0}],'failure':[{'requestRange':{'key':`c`}}]}
        kv/deleterange {'key':`a`,'prev_kv':true}
        watch {'create_request':{'key':`a`,'start_revision':3,'prev_kv':true,'filters':[]}}
        watch {'create_request':{'key':`a`,'start_revision':3,'filters':['NOPUT'],'watch_id':5}}
        lock/lock {'name':`l`,'lease':7}
        lock/unlock {'key':`l/7`}
        election/campaign {'name':`e`,'lease':7,'value':`v`}
        election/leader {'name':`e`}
        election/observe {'name':`e`}
        lease/revoke {'ID':7}
        kv/compaction {'revision':3}
        auth/role/add {'name':'r'}
        auth/role/grant {'name':'r','perm':{'permType':'WRITE','key':`a`,'range_end':`b`}}
        auth/role/get {'role':'r'}
        cluster/member/list {}
        maintenance/status {}
        """;

    private static readonly string[] Varying =
    [
        "cluster_id", "member_id", "raft_term", "TTL", "ID", "name", "peerURLs", "clientURLs", "version", "dbSize", "dbSizeInUse", "leader",
        "raftIndex", "raftTerm", "raftAppliedIndex",
    ];

    [EtcdFact]
    public async Task Replies_and_errors_have_the_status_and_JSON_of_etcd()
    {
        await using var servers = new ComparedServers();
        await servers.InitializeAsync();
        using ApiClient etcd = new(servers.Servers[0]), own = new(servers.Servers[1]);
        await Assert.AllAsync(Script.Split('\n'), async call =>
        {
            var (expected, actual) = (await Transcribe(etcd, call), await Transcribe(own, call));
            Assert.True(expected == actual, $"\n{expected}\n{actual}");
        });
    }

    [Theory]
    [InlineData("kv/put {'key':'not base64!'}", "must be base64")]
    [InlineData("kv/txn {'compare':[{'key':`a`,'target':'MODIFIED'}]}", "must be VERSION or CREATE")]
    [InlineData("lease/grant {'TTL':1e99}", "must be Int64")]
    [InlineData("kv/put {'key':`a`", "cannot be parsed")]
    [InlineData("watch {'create_request':{'key':`a`,'start_revision':1.7987553882951e+15}}", "encode_number_precision")]
    [InlineData("kv/put []", "must be an object")]
    [InlineData("watch nonsense", "grpc_code")]
    [InlineData("kv/put {'key':'LARGE'}", "request is too large")]
    public async Task Malformed_request_is_refused_with_the_reason(string call, string reason)
    {
        using var client = new ApiClient(node.Server.Address);
        Assert.Matches($"^400 .*{reason}", await client.Post(call.Replace("LARGE", new string('A', 7 << 19), StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Request_from_a_web_page_changes_nothing_even_if_its_origin_matches_the_host()
    {
        using var client = new ApiClient(node.Server.Address);
        client.Http.DefaultRequestHeaders.Add("Origin", node.Server.Address.GetLeftPart(UriPartial.Authority));
        Assert.StartsWith("403", await client.Post("kv/put {'key':`page`}"), StringComparison.Ordinal);
        Assert.Null(await node.Coordination.Keys.Get("page"));
    }

    [Fact]
    public async Task Version_and_health_need_no_login_and_health_fails_without_a_leader()
    {
        await using var guarded = new EtcdNode("users { shop = secret }");
        await guarded.InitializeAsync();
        using var client = new ApiClient(guarded.Server.Address);
        Assert.Equal("""{"etcdserver":"3.5.13","etcdcluster":"3.5.0"}""", await client.Http.GetStringAsync("version"));
        Assert.Equal("""{"health":"true","reason":""}""", await client.Http.GetStringAsync("health"));

        await using var leaderless = new EtcdNode("", "bootstrap = join, request-timeout = 3 s");
        using var response = await client.Http.GetAsync(new Uri(leaderless.Server.Address, "health"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
    }

    [Fact]
    public async Task Store_is_live_but_not_ready_during_an_import()
    {
        await using var target = new EtcdNode();
        await target.InitializeAsync();
        using var client = new ApiClient(target.Server.Address);
        Assert.Equal("ok\n", await client.Http.GetStringAsync("readyz"));

        await target.Coordination.Store.Execute<ImportStatus>(new ImportStep { Kind = ImportStep.Types.Kind.Begin, Source = 1, Run = 1 });
        Assert.Equal((503, 503), (await StatusOf("health"), await StatusOf("readyz")));
        Assert.Equal((200, 200), (await StatusOf("health?serializable=true"), await StatusOf("livez")));

        async Task<int> StatusOf(string path)
        {
            using var response = await client.Http.GetAsync(path);
            return (int)response.StatusCode;
        }
    }

    [Fact]
    public async Task Streamed_request_is_read_as_soon_as_its_last_byte_arrives()
    {
        var pipe = new Pipe(new PipeOptions(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false));
        var requests = new JsonRequests<PutRequest>(pipe.Reader, 1024);
        for (var lease = 10; lease < 13; lease++)
        {
            var reading = requests.MoveNext(CancellationToken.None);
            foreach (var next in Encoding.UTF8.GetBytes(ApiClient.Json($"\n{{'x':{{'y':'}}'}}, 'lease':{lease}}}")))
                await pipe.Writer.WriteAsync(new[] { next });
            Assert.True(await reading.WaitAsync(Polling.DefaultTimeout));
            Assert.Equal(lease, requests.Current.Lease);
        }

        await pipe.Writer.WriteAsync("\n"u8.ToArray());
        await pipe.Writer.CompleteAsync();
        Assert.False(await requests.MoveNext(CancellationToken.None));
    }

    [Fact]
    public void Damaged_request_causes_only_an_error_of_the_API() => ParserCheck.ToleratesDamage<RpcException>(
        Gen.Const(Encoding.UTF8.GetBytes(
            ApiClient.Json("{'compare':[{'target':'MOD','mod_revision':3}],'success':[{'request_put':{'key':`c`,'prev_kv':true}}]}"))),
        Parse);

    private static void Parse(byte[] json) =>
        new JsonRequests<TxnRequest>(PipeReader.Create(new MemoryStream(json)), 1024).First(default).GetAwaiter().GetResult();

    private static async Task<string> Transcribe(ApiClient client, string call)
    {
        var lines = await client.Stream(call).Take(ApiClient.PathOf(call) == "watch" ? 2 : 1).ToListAsync();
        var masked = ApiClient.PathOf(call) is "cluster/member/list" or "maintenance/status" ? Varying : Varying[..4];
        return string.Join('\n', lines.Select(line => line[..4] + Print(JsonNode.Parse(line[4..])!, masked)));
    }

    private static string Print(JsonNode json, string[] masked) => json switch
    {
        JsonObject fields => "{" + string.Join(',', fields.OrderBy(static field => field.Key, StringComparer.Ordinal).Select(field =>
            $"{field.Key}:{(masked.Contains(field.Key) ? field.Value!.GetValueKind().ToString() : Print(field.Value!, masked))}")) + "}",
        JsonArray items => $"[{string.Join(',', items.Select(item => Print(item!, masked)))}]",
        _ => json.ToJsonString(),
    };
}
