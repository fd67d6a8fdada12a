using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Coordination.Etcd;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Hosting;
using Bank.Depot;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Moves a real etcd into a node.</summary>
[Trait("Category", "Slow")]
public sealed class ImportEtcdTests : IAsyncLifetime, IDisposable
{
    private static readonly RangeRequest All = new() { Key = Bytes("\0"), RangeEnd = Bytes("\0"), Serializable = true };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-import-");
    private readonly string _site = $"http://127.0.0.1:{FreePorts.Take(1)[0]}";
    private readonly RealEtcd _etcd = new();
    private WebApplication _app = null!;
    private GrpcChannel _source = null!;
    private GrpcChannel _target = null!;
    private volatile bool _writesAtEachStep;

    private Tool Tool => new($"{_site}/smr") { EtcdPassword = "old" };

    private KV.KVClient Source => new(_source);

    private KV.KVClient Target => new(_target);

    private string Import => $"import-etcd --from {_etcd.Address}";

    [EtcdFact]
    public async Task Import_resumes_after_a_compaction_and_keeps_revisions_versions_and_leases()
    {
        var lease = (await new Lease.LeaseClient(_source).LeaseGrantAsync(new LeaseGrantRequest { Ttl = 9000 })).Id;
        await Source.PutAsync(new PutRequest { Key = Bytes("leased"), Lease = lease });
        await Task.WhenAll(Enumerable.Range(0, 60).Select(number => Put($"key/{number % 40}", number == 39 ? 1_500_000 : number)));
        using var interruption = new CancellationTokenSource();
        var first = await Follow(interruption.Token);
        await Put("followed");
        await Source.DeleteRangeAsync(new DeleteRangeRequest { Key = Bytes("key/1"), RangeEnd = Bytes("key/2") });
        await AwaitEqual();
        await Assert.ThrowsAsync<RpcException>(async () => await Target.PutAsync(new PutRequest { Key = Bytes("early") }));
        await Assert.ThrowsAsync<RpcException>(async () => await Target.RangeAsync(new RangeRequest { Key = Bytes("followed") }));
        await interruption.CancelAsync();
        (await first).Expect(ExitCode.Interrupted, "again to resume");

        await Source.DeleteRangeAsync(new DeleteRangeRequest { Key = Bytes("key/2") });
        var last = (await Put("missed")).Header.Revision;
        await Source.CompactAsync(new CompactionRequest { Revision = last });
        (await Tool.Run($"{Import} --finish --quiet-time 0")).Expect(ExitCode.Success, "31 keys and 1 leases");

        await AwaitEqual();
        Assert.InRange((await Target.PutAsync(new PutRequest { Key = Bytes("new") })).Header.Revision, last + 1_000_000, long.MaxValue);
        var moved = await new Lease.LeaseClient(_target).LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { Id = lease, Keys = true });
        Assert.Equal((9000, "leased"), (moved.GrantedTtl, Assert.Single(moved.Keys).ToStringUtf8()));
        using var watch = new Watch.WatchClient(_target).Watch(deadline: DateTime.UtcNow + Polling.DefaultTimeout);
        await watch.RequestStream.WriteAsync(new WatchRequest { Create = new() { Key = Bytes("missed"), StartRevision = last } });
        do
            Assert.True(await watch.ResponseStream.MoveNext());
        while (!watch.ResponseStream.Current.Canceled);
        Assert.InRange(watch.ResponseStream.Current.CompactRevision, last + 1, long.MaxValue);
        (await Tool.Run(Import)).Expect(ExitCode.Refused, "not empty");
        (await Tool.Run("import-etcd --abort --yes")).Expect(ExitCode.Refused, "No import is in progress");
    }

    [EtcdFact]
    public async Task Finish_reports_a_copy_that_differs_and_a_remaining_writer_and_abort_empties_the_store()
    {
        await Put("key");
        var following = await Follow(CancellationToken.None);
        var store = Coordination.Coordination.Get(_app.Services.GetRequiredService<ActorSystem>()).Store;
        var cluster = (await Source.RangeAsync(All)).Header.ClusterId;
        await store.Execute<ImportStatus>(new ImportStep { Kind = ImportStep.Types.Kind.Begin, Source = cluster, Run = 1 });
        var wrong = new KeyValue { Key = Bytes("key"), Version = 9 };
        await store.Execute<ImportStatus>(new ImportStep { Run = 1, Sequence = 1, Entries = { wrong } });
        await Put("later");
        (await following).Expect(ExitCode.Success, "has taken over");

        (await Tool.Run($"{Import} --finish --quiet-time 0")).Expect(ExitCode.Unhealthy, "differs from etcd");
        _writesAtEachStep = true;
        (await Tool.Run($"{Import} --finish --quiet-time 0")).Expect(ExitCode.Refused, "has changed \"busy\"");
        (await Tool.Run("import-etcd --abort --yes")).Expect(ExitCode.Success);
        Assert.Empty((await Target.RangeAsync(new RangeRequest(All) { Serializable = false })).Kvs);
    }

    [EtcdFact]
    public async Task Import_enables_authentication_and_copies_users_roles_and_revocations_but_keeps_new_passwords()
    {
        var (etcd, store) = (new Auth.AuthClient(_source), new Auth.AuthClient(_target));
        await Put("shop/open");
        await etcd.RoleAddAsync(new NameRequest { Name = "shop" });
        var prefix = new Permission { Key = Bytes("shop/"), RangeEnd = Bytes("shop0") };
        await etcd.RoleGrantPermissionAsync(new GrantPermissionRequest { Name = "shop", Perm = prefix });
        foreach (var (name, role) in new[] { ("root", "root"), ("ann", "shop"), ("bob", "shop"), ("eve", "shop") })
        {
            await etcd.UserAddAsync(new UserAddRequest { Name = name, Password = "old" });
            await etcd.UserGrantRoleAsync(new GrantRoleRequest { User = name, Role = role });
        }

        await etcd.AuthEnableAsync(new());
        (await Tool.Run($"{Import} --etcd-user ann")).Expect(ExitCode.Denied, "the role root");
        var following = Tool.Run($"{Import} --etcd-user root");
        await Polling.Until("root logs in", () => Record.ExceptionAsync(() => LogIn(store, "root", "old")), static error => error is null);
        await Assert.ThrowsAsync<RpcException>(async () => await Target.RangeAsync(All));
        await Assert.ThrowsAsync<RpcException>(() => LogIn(store, "ann", ""));
        await store.UserChangePasswordAsync(new() { Name = "ann", Password = "new" }, await LogIn(store, "root", "old"));
        await etcd.UserDeleteAsync(new NameRequest { Name = "eve" }, await LogIn(etcd, "root", "old"));

        (await Tool.Run($"{Import} --etcd-user root --finish --quiet-time 0")).Expect(ExitCode.Success, "with a certificate: bob. ");
        await following;
        var ann = await LogIn(store, "ann", "new");
        Assert.Single((await Target.RangeAsync(new RangeRequest { Key = Bytes("shop/open") }, ann)).Kvs);
        var denied = await Assert.ThrowsAsync<RpcException>(async () => await Target.RangeAsync(All, ann));
        Assert.Equal(StatusCode.PermissionDenied, denied.StatusCode);
    }

    [EtcdFact]
    public async Task Import_logs_in_again_when_etcd_has_ended_its_token()
    {
        var (etcd, store) = (new Auth.AuthClient(_source), new Auth.AuthClient(_target));
        await etcd.UserAddAsync(new UserAddRequest { Name = "root", Password = "old" });
        await etcd.UserGrantRoleAsync(new GrantRoleRequest { User = "root", Role = "root" });
        await etcd.AuthEnableAsync(new());
        using var interruption = new CancellationTokenSource();
        var following = Tool.Run($"{Import} --etcd-user root".Split(' '), new StringWriter(), interruption.Token);
        await Polling.Until("root logs in", () => Record.ExceptionAsync(() => LogIn(store, "root", "old")), static error => error is null);

        await etcd.UserChangePasswordAsync(new() { Name = "root", Password = "old" }, await LogIn(etcd, "root", "old"));
        await Source.PutAsync(new PutRequest { Key = Bytes("later") }, await LogIn(etcd, "root", "old"));

        // Each copy of the users ends root's tokens at the store.
        await Polling.Until("the key arrives", () => Record.ExceptionAsync(ReadKey), static error => error is null);
        await interruption.CancelAsync();
        (await following).Expect(ExitCode.Interrupted, "asks for a new login");

        async Task ReadKey() => Assert.Single((await Target.RangeAsync(All, await LogIn(store, "root", "old"))).Kvs);
    }

    public async Task InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(_site);
        builder.Services.AddAkka("store", akka => akka
            .AddHocon(
                "akka { loglevel = OFF, stdout-loglevel = OFF, smr { coordination.etcd.port = 0, group.request-timeout = 20 s } }",
                HoconAddMode.Prepend)
            .WithSmrLease(store => store.DataFolder = _folder.FullName));
        _app = builder.Build();
        _app.Use(async (http, next) =>
        {
            if (_writesAtEachStep)
                await Put("busy");
            await next(http);
        });
        _app.MapSmr("/smr").RequireBearerToken(DepotApp.Token);
        await _app.StartAsync();
        _target = GrpcChannel.ForAddress(EtcdServer.Get(_app.Services.GetRequiredService<ActorSystem>()).Address);
        _source = GrpcChannel.ForAddress(_etcd.Address);
        foreach (var server in new[] { Source, Target })
        {
            await Polling.Until(
                "the server answers",
                () => Record.ExceptionAsync(async () => await server.RangeAsync(new RangeRequest { Key = Bytes("k") })),
                static failure => failure is null);
        }
    }

    public async Task DisposeAsync()
    {
        await _etcd.DisposeAsync();
        _source.Dispose();
        _target.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private static async Task<Metadata> LogIn(Auth.AuthClient server, string name, string password) =>
        [new("token", (await server.AuthenticateAsync(new AuthenticateRequest { Name = name, Password = password })).Token)];

    private async Task<PutResponse> Put(string key, int bytes = 1) =>
        await Source.PutAsync(new PutRequest { Key = Bytes(key), Value = Bytes(new string('v', bytes)) });

    /// <summary>Starts the import, and returns the running command once it has copied all keys.</summary>
    private async Task<Task<Outcome>> Follow(CancellationToken interruption)
    {
        var running = Tool.Run(Import.Split(' '), new StringWriter(), interruption);
        await AwaitEqual();
        return running;
    }

    private Task<bool> AwaitEqual() => Polling.Until(
        "both sides are equal",
        async () => (await Source.RangeAsync(All)).Kvs.Equals((await Target.RangeAsync(All)).Kvs),
        static areEqual => areEqual);
}
