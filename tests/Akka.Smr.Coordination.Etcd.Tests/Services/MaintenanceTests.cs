using Akka.Smr.Coordination.Etcd.Members;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Tests.Comparison;
using Akka.Smr.Coordination.Etcd.Tests.Nodes;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Services;

/// <summary>The calls that maintenance scripts make.</summary>
[Collection(ComparedServers.Name)]
public sealed class MaintenanceTests(ComparedServers servers) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-etcd-");

    public void Dispose() => _folder.Delete(recursive: true);

    [EtcdFact]
    public async Task File_of_etcdctl_snapshot_save_is_restored_after_a_defragmentation()
    {
        var (file, value) = ($"{_folder.FullName.Replace('\\', '/')}/snapshot.db", new byte[200_000]);
        new Random(1).NextBytes(value);
        await using (var first = new EtcdNode())
        {
            await first.Coordination.Keys.Put("kept", value);
            Assert.EndsWith("[0]\n", await Etcdctl.Run(first.Server.Address, ["defrag"]), StringComparison.Ordinal);
            await Polling.Until("a snapshot exists", () => first.Coordination.Store.Group.Status(), static own => own.SnapshotIndex > 0);
            Assert.EndsWith("[0]\n", await Etcdctl.Run(first.Server.Address, ["snapshot", "save", file]), StringComparison.Ordinal);
        }

        await using var restored = new EtcdNode("", $"restore-from = \"{file}\"");
        Assert.Equal(value, (await restored.Coordination.Keys.Get("kept"))!.Value.ToArray());
    }

    [Theory, MemberData(nameof(ComparedServers.Each), MemberType = typeof(ComparedServers))]
    public async Task Hash_changes_with_a_write_and_stays_the_same_for_a_past_revision(string server)
    {
        using var channel = servers.ChannelTo(server);
        var (keys, maintenance) = (new KV.KVClient(channel), new Maintenance.MaintenanceClient(channel));
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("hashed") };
        await keys.PutAsync(put);
        var before = await maintenance.HashKVAsync(new HashKVRequest());
        await keys.PutAsync(put);

        Assert.NotEqual(before.Hash, (await maintenance.HashKVAsync(new HashKVRequest())).Hash);
        Assert.Equal(before.Hash, (await maintenance.HashKVAsync(new HashKVRequest { Revision = before.Header.Revision })).Hash);
        var future = await Assert.ThrowsAsync<RpcException>(async () => await maintenance.HashKVAsync(new() { Revision = 1L << 60 }));
        Assert.Equal("etcdserver: mvcc: required revision is a future revision", future.Status.Detail);
    }

    [EtcdFact]
    public Task Moving_leadership_to_an_unknown_member_fails_as_in_etcd() => servers.Compare("move-leader 1234");

    [Theory]
    [InlineData("ok ok ok", "")]
    [InlineData("ok full ok", "")]
    [InlineData("full ok ok", "n0")]
    [InlineData("ok full full", "n1 n2")]
    [InlineData("ok full down", "n1")]
    public void Full_member_has_an_alarm_only_if_the_group_needs_it(string conditions, string expected)
    {
        GroupMember[] members = [new("n0", "", "voter"), new("n1", "", "voter"), new("n2", "", "voter")];
        var answers = members.Zip(conditions.Split(' ')).Where(static pair => pair.Second != "down").Select(pair => new GroupStatus
        {
            Group = "coordination",
            Node = pair.First.Name,
            Role = "",
            Leader = "n0",
            Members = members,
            Storage = pair.Second == "full" ? new SmrStorageStatus { Disk = SmrDiskCondition.Full } : null,
        }).ToList();
        Assert.Equal(expected, string.Join(' ', SpaceAlarms.Of(answers[0], answers)));
    }
}
