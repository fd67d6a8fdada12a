using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Node.Backups;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Cli.Tests.Stores;

/// <summary>A single node, with its storage in memory, whose groups count their commands.</summary>
internal sealed class CountingNode : IAsyncDisposable
{
    public const string Archive = "_cluster.archive";

    private static readonly string[] Groups = ["first", "second"];

    private readonly ActorSystem _system;
    private ArchiveSegment? _head;

    public CountingNode(string settings = "")
    {
        _system = ActorSystem.Create("counting", ConfigurationFactory.ParseString($$"""
            akka.loglevel = OFF
            akka.persistence.journal.plugin = "akka.persistence.journal.inmem"
            akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
            akka.smr.group { allow-volatile-journal = on, request-timeout = 2 m }
            {{settings}}
            """).WithFallback(SmrDefaults.Config));
        Array.ForEach(Groups, group => Plugin.Start(group, Props.Create<Counter>()));
    }

    public Smr Plugin => Smr.Get(_system);

    public static CountingNode Restoring(string archive, DateTimeOffset time) =>
        new($"akka.smr.group {{ restore-from = \"{archive.Replace('\\', '/')}\", restore-at = \"{time:O}\" }}");

    public Task<GroupStatus> Status() => Plugin.Status(Groups[0]);

    /// <summary>Sends each group a command that does not compress well, and returns their new counts.</summary>
    public Task<int[]> Count(int bytes = 1) => Task.WhenAll(Groups.Select(
        async group => (await Plugin.Client(group).Execute<int>(Random.Shared.GetHexString(bytes))).ValueOrThrow()));

    /// <summary>Archives segments with one command for each group, without waiting for a schedule. Returns the last one's time.</summary>
    public async Task<DateTimeOffset> AppendSegments(string directory, int segments, int bytes = 1)
    {
        var (subject, folder) = (ArchiveSubject.OfCluster(Plugin), new ArchiveFolder(directory, ArchiveFolder.Cluster));
        for (; segments > 0; segments--)
        {
            await Count(bytes);
            var writer = new SegmentWriter(folder, history: 1, _head, TimeSpan.FromSeconds(10), CancellationToken.None);
            await subject.Append(writer, CancellationToken.None);
            _head = writer.Written;
        }

        return _head!.Time;
    }

    public async ValueTask DisposeAsync() => await _system.Terminate();

    private sealed class Counter : StateMachineActor
    {
        private int _count;

        public Counter()
        {
            Command<string>(_ => ++_count);
            Snapshot(() => _count, saved => _count = saved);
        }
    }
}
