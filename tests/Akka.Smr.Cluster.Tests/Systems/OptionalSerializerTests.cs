using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.StateMachines;
using Google.Protobuf.WellKnownTypes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>Akka.Remote has its own serializers for some types. A backup moves between nodes with and without them.</summary>
[Collection(TestCollections.Systems)]
public sealed class OptionalSerializerTests : IDisposable
{
    private const string Local = "";
    private const string Remote = """
        akka { actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = PORT } }
        akka.smr.groups.counter.members = ["n1=akka.tcp://counter@127.0.0.1:PORT"]
        """;

    private const string ShortManifests = Remote + "\nakka.actor.serialization-settings.primitive.use-legacy-behavior = off";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-serializers-");

    private string BackupFile => Path.Combine(_folder.FullName, "counter.backup").Replace('\\', '/');

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(Remote, Local)]
    [InlineData(Local, Remote)]
    [InlineData(ShortManifests, Remote)]
    public async Task Backup_with_primitive_payloads_restores_on_another_kind_of_node(string from, string to)
    {
        await BackUp(from);

        await using var restored = Start("restored", to, step: 0);
        Assert.Equal(10, (await restored.Client.Execute<int>(1)).Value);
        Assert.Equal("sum 2", (await restored.Client.ReadEvents(after: 0))[0].Event);
    }

    [Fact]
    public async Task Changed_result_is_still_detected_on_another_kind_of_node()
    {
        await BackUp(Remote);

        await using var restored = Start("restored", Local, step: 1);
        var status = await Polling.Until("the restore fails", () => restored.Client.Status(), seen => seen.Fault is not null);
        Assert.Contains("another result than the leader recorded", status.Fault, StringComparison.Ordinal);
    }

    private async Task BackUp(string kind)
    {
        await using var source = Start("source", kind, step: 0);
        await source.Client.Execute<int>(2);
        await Polling.Until("a snapshot is stored", () => source.Client.TakeSnapshot(), result => result.IsDone);
        await source.Client.Execute<int>(3);
        await source.Client.Execute<int>(4);

        // Events become readable with their receipt.
        await Polling.Until("the receipts are logged", () => source.Client.ReadEvents(after: 0), events => events.Count == 9);
        await source.Client.Backup(BackupFile);
    }

    private Started Start(string name, string kind, int step)
    {
        var system = ActorSystem.Create("counter", ConfigurationFactory.ParseString($$"""
            {{kind.Replace("PORT", $"{FreePorts.Take(1)[0]}", StringComparison.Ordinal)}}
            akka {
              loglevel = OFF
              smr.node-name = n1
              smr.groups.counter { request-timeout = 60 s, restore-from = "{{(name == "restored" ? BackupFile : "")}}" }
              persistence {
                log.folder = "{{Path.Combine(_folder.FullName, name).Replace('\\', '/')}}"
                journal.plugin = "akka.persistence.journal.log"
                snapshot-store.plugin = "akka.persistence.snapshot-store.files"
              }
            }
            """).WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig));
        Smr.Get(system).Start("counter", Props.Create(() => new Counter(step)));
        return new Started(system);
    }

    private sealed record Started(ActorSystem System) : IAsyncDisposable
    {
        public SmrClient Client => Smr.Get(System).Client("counter");

        public async ValueTask DisposeAsync() => await System.Terminate();
    }

    private sealed record Counted(int Sum);

    private sealed class Counter : StateMachineActor
    {
        private int _sum;

        public Counter(int step)
        {
            Command<int>(amount =>
            {
                _sum += amount + step;
                Timers.StartSingleTimer("reset", 0L, TimeSpan.FromDays(1));
                Publish($"sum {_sum}");
                Publish(new Counted(_sum));
                Publish(new Int32Value { Value = _sum });
                return _sum;
            });
            Command<long>(_ => _sum = 0);
            Snapshot(() => _sum, saved => _sum = saved);
        }
    }
}
