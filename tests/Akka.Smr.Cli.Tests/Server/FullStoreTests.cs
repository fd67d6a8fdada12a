using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Coordination.Etcd;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Hosting;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Cli.Tests.Server;

[Trait("Category", "Slow")]
public sealed class FullStoreTests : IDisposable
{
    private const string Settings = """
        akka { loglevel = OFF, stdout-loglevel = OFF }
        akka.smr { coordination.etcd.port = 0, group { request-timeout = 20 s, disk-reserve = 1000000000000000 } }
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-full-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Store_with_a_full_disk_answers_as_etcd_at_its_quota()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka(
            "full", akka => akka.AddHocon(Settings, HoconAddMode.Prepend).WithSmrLease(store => store.DataFolder = _folder.FullName));
        using var host = builder.Build();
        await host.StartAsync();
        using var channel = GrpcChannel.ForAddress(EtcdServer.Get(host.Services.GetRequiredService<ActorSystem>()).Address);
        var (store, key) = (new KV.KVClient(channel), ByteString.CopyFromUtf8("k"));

        await Polling.Until(
            "puts are refused",
            () => Record.ExceptionAsync(async () => await store.PutAsync(new PutRequest { Key = key })),
            static failure => failure is RpcException { Status.Detail: "etcdserver: mvcc: database space exceeded" });

        var alarms = await new Maintenance.MaintenanceClient(channel).AlarmAsync(new AlarmRequest());
        Assert.Equal(new AlarmMember { MemberId = alarms.Header.MemberId, Alarm = AlarmType.Nospace }, Assert.Single(alarms.Alarms));
        await store.DeleteRangeAsync(new DeleteRangeRequest { Key = key });
        await host.StopAsync();
    }
}
