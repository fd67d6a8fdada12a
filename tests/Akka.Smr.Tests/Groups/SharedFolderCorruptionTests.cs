using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Log;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Corrupts the folder of a stopped node, whose groups have no other member.</summary>
/// <remarks>It runs alone, because the start of 100 groups can delay other tests by seconds.</remarks>
[Trait("Category", "Slow")]
[CollectionDefinition(nameof(SharedFolderCorruptionTests), DisableParallelization = true)]
[Collection(nameof(SharedFolderCorruptionTests))]
public sealed class SharedFolderCorruptionTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("smr-shared-").FullName;

    [Fact]
    public async Task Corrupt_deleted_event_stops_none_of_100_groups_and_a_needed_one_stops_only_its_own()
    {
        await Run(100, static async groups =>
        {
            await Task.WhenAll(groups.Select(static group => Write(group, "first")));
            await Write(groups[3], "a-deleted-event");
            for (var round = 0; round < 2; round++)
            {
                Assert.True((await groups[3].TakeSnapshot()).IsDone);
                await Write(groups[3], "later");
            }

            await Write(groups[7], "a-needed-event");
            await Write(groups[7], "later");
        });
        CorruptSegment("a-deleted-event");
        CorruptSegment("a-needed-event");

        await Run(100, static async groups =>
        {
            var counts = await Task.WhenAll(groups.Except([groups[7]]).Select(static group => Write(group, "again")));
            Assert.Equal(Enumerable.Range(0, 99).Select(static number => number == 3 ? 5 : 2), counts);
            while ((await groups[7].Status()).FaultKind != ReplicaFault.StorageDamaged)
                await Task.Delay(20);
        });
    }

    [Fact]
    public async Task Snapshot_that_only_a_corrupt_list_has_named_is_deleted()
    {
        var aside = Path.Combine(_folder, "aside");
        await Run(1, WriteSnapshot);
        var leftover = Folders("*-snap-*").Single();
        Copy(leftover, aside);
        await Run(1, WriteSnapshot);
        Copy(aside, leftover);
        Array.ForEach(Directory.GetFiles(Folders("*-snaps-*").Single()), static list => File.WriteAllBytes(list, []));

        await Run(1, WriteSnapshot);

        Assert.False(Directory.Exists(leftover));

        async Task WriteSnapshot(SmrClient[] groups)
        {
            await Write(groups[0], "word");
            Assert.True((await groups[0].TakeSnapshot()).IsDone);
            while (Folders("*-snap-*").Length > 1)
                await Task.Delay(20);
        }

        string[] Folders(string pattern) => Directory.GetDirectories(Path.Combine(_folder, "snapshots"), pattern);

        static void Copy(string from, string to) => Array.ForEach(
            new DirectoryInfo(from).GetFiles(), file => file.CopyTo(Path.Combine(Directory.CreateDirectory(to).FullName, file.Name)));
    }

    [Fact]
    public Task Many_loads_of_a_corrupt_file_fail_no_write() => Run(1, async groups =>
    {
        await Write(groups[0], "word");
        var store = groups[0].System.ActorSelection("/system/akka.persistence.smr.shared.snapshot-store");
        var save = new SaveSnapshot(new SnapshotMetadata("broken", 1, DateTime.UnixEpoch), new byte[1]);
        await store.Ask<SaveSnapshotSuccess>(save);
        var folder = Directory.GetDirectories(Path.Combine(_folder, "snapshots"), "broken-*").Single();
        await File.WriteAllBytesAsync(Directory.GetFiles(folder).Single(), []);

        for (var loads = 0; loads < 30; loads++)
            await store.Ask<LoadSnapshotFailed>(new LoadSnapshot("broken", SnapshotSelectionCriteria.Latest, long.MaxValue));

        await store.Ask<SaveSnapshotSuccess>(save);
    });

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static async Task<int> Write(SmrClient group, string word)
    {
        var result = await group.Execute<int>(word);
        Assert.True(result.IsDone, $"{group.Group}: {result}");
        return result.Value;
    }

    private void CorruptSegment(string word)
    {
        var marker = Encoding.ASCII.GetBytes(word);
        var path = Directory.GetFiles(_folder, "*.segment").First(file => File.ReadAllBytes(file).AsSpan().IndexOf(marker) >= 0);
        var bytes = File.ReadAllBytes(path);
        bytes[bytes.AsSpan().IndexOf(marker)] ^= 1;
        File.WriteAllBytes(path, bytes);
    }

    private async Task Run(int groups, Func<SmrClient[], Task> work)
    {
        var system = ActorSystem.Create("shared", ConfigurationFactory.ParseString($$"""
            akka.loglevel = OFF
            akka.smr.stop-snapshot-timeout = 0 s
            akka.smr.group { storage-name = shared, request-timeout = 1 m, disk-reserve = 1, raft.trailing-entries = 0 }
            akka.persistence {
              log.folder = "{{_folder.Replace('\\', '/')}}"
              journal.plugin = akka.persistence.journal.log
              snapshot-store.plugin = akka.persistence.snapshot-store.files
            }
            """).WithFallback(LogPersistence.DefaultConfig));
        try
        {
            var names = Enumerable.Range(0, groups).Select(static number => $"g{number}").ToList();
            names.ForEach(name => Smr.Get(system).Start(name, Props.Create<WordCount>()));
            await work([.. names.Select(name => Smr.Get(system).Client(name))]).WaitAsync(Patience);
        }
        finally
        {
            await system.Terminate().WaitAsync(Patience);
        }
    }

    private sealed class WordCount : StateMachineActor
    {
        private int _count;

        public WordCount()
        {
            Command<string>(_ => ++_count);
            Snapshot(() => _count, saved => _count = saved);
        }
    }
}
