using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Log;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Makes the calls that are bound by name, on a real folder and with its real threads.</summary>
public sealed class EmbeddedFolderCallTests : IDisposable
{
    private const string Journal = "akka.persistence.journal.log";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private readonly DirectoryInfo _path = Directory.CreateTempSubdirectory("smr-folder-");

    public void Dispose() => _path.Delete(recursive: true);

    [Fact]
    public Task Verification_names_the_ids_of_a_corrupt_event_and_a_corrupt_snapshot() => InSystem(async (plugins, folder) =>
    {
        await folder.StartAfresh("p", [.. "payload"u8]);
        await plugins.SnapshotStoreFor("akka.persistence.snapshot-store.files").Ask<SaveSnapshotSuccess>(
            new SaveSnapshot(new SnapshotMetadata("q", 5, DateTime.UnixEpoch), "payload"u8.ToArray()), WaitTimeout);
        Assert.Empty(await Pass(folder));
        Corrupt("*.segment");
        Corrupt("*.snapshot");

        var found = await Pass(folder);

        Assert.Equal(
            [("", 0L, false), ("p", 1L, false), ("q", 5L, true)],
            found.Select(static each => (each.PersistenceId, each.From, each.IsSnapshot)));
        Assert.Equal(1, JournalLoss.CorruptEventOf(await ReplayFailure(plugins, "p")));
        Assert.True(folder.ReadDisk() is ( > 0, > 0, 0, 2));
        Assert.Equal(_path.FullName, folder.Path);
    });

    [Fact]
    public async Task Id_starts_afresh_after_a_loss_while_others_fail()
    {
        await InSystem(static async (_, folder) =>
        {
            await folder.StartAfresh("q", [.. "payload"u8]);
            await folder.StartAfresh("p", [1]);
        });
        Corrupt("*.segment");
        _path.GetFiles("*.summary").Single().Delete();

        await InSystem(static async (plugins, folder) =>
        {
            Assert.True(await folder.ReadLastIntact("p") is (1, byte[] and [1]));
            Assert.Equal(2, await folder.StartAfresh("p", [2]));

            // More failures than the circuit breaker tolerates.
            for (var i = 0; i < 20; i++)
                Assert.True(JournalLoss.IsEndUncertain(await ReplayFailure(plugins, "q")));
            var recovered = await plugins.JournalFor(Journal).Ask<RecoverySuccess>(
                static asker => new ReplayMessages(1, 0, 0, "p", asker), WaitTimeout, CancellationToken.None);
            Assert.Equal(2, recovered.HighestSequenceNr);
        });
    }

    [Fact]
    public Task Verification_finds_nothing_while_segments_are_written_and_reused() => InSystem(static async (_, folder) =>
    {
        var writes = Task.Run(async () =>
        {
            for (var i = 0; i < 100; i++)
                await folder.StartAfresh($"p{i % 7}", new byte[1000]);
        });
        while (!writes.IsCompleted)
            Assert.Empty(await Pass(folder));
        await writes;
        Assert.True(folder.ReadDisk() is (_, _, 0, 0));
    });

    private static async Task<Exception> ReplayFailure(PersistenceExtension plugins, string id) =>
        (await plugins.JournalFor(Journal).Ask<ReplayMessagesFailure>(
            asker => new ReplayMessages(1, 10, 10, id, asker), WaitTimeout, CancellationToken.None)).Cause;

    private static async Task<List<FolderFinding>> Pass(EmbeddedFolder folder)
    {
        var findings = new List<FolderFinding>();
        for (FolderScrubStep? step = null; step is not { IsComplete: true }; findings.AddRange(step.Findings))
            step = await folder.Verify(2000);
        return findings;
    }

    private void Corrupt(string pattern)
    {
        using var file = _path.GetFiles(pattern, SearchOption.AllDirectories).Single()
            .Open(FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        file.Position = bytes.AsSpan().IndexOf("payload"u8);
        file.WriteByte(0);
    }

    private async Task InSystem(Func<PersistenceExtension, EmbeddedFolder, Task> work)
    {
        var system = (ExtendedActorSystem)ActorSystem.Create("folder", ConfigurationFactory.ParseString($$"""
            akka.loglevel = OFF
            akka.persistence.log { folder = "{{_path.FullName.Replace('\\', '/')}}", segment-size = 4 KiB }
            """).WithFallback(LogPersistence.DefaultConfig));
        var folder = EmbeddedFolder.TryOpen(system, Journal)!;
        try
        {
            await work(Akka.Persistence.Persistence.Instance.Apply(system), folder);
        }
        finally
        {
            // This code may be running on one of the folder's threads, for which disposal waits.
            await Task.Run(folder.Dispose);
            await system.Terminate();
        }
    }
}
