using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.Storage.Snapshots;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Histories;

/// <summary>A failed direct read only makes a walk slow, so no other test would notice a changed layout of the files.</summary>
public sealed class DirectChunkReaderTests
{
    private const string Plugin = "akka.persistence.snapshot-store.files";

    [Fact]
    public async Task Chunks_are_read_out_of_bundles_and_single_records_unless_their_digest_differs()
    {
        using var folder = new TemporaryFolder();
        var system = ActorSystem.Create("direct", ConfigurationFactory.ParseString($$"""
            akka.loglevel = OFF
            akka.persistence.log.folder = "{{folder.Path.Replace('\\', '/')}}"
            """).WithFallback(LogPersistence.DefaultConfig).WithFallback(SmrDefaults.Config));
        var settings = GroupSettings.Create("any", system.Settings.Config) with { SnapshotPluginId = Plugin };
        var read = new TaskCompletionSource<List<int>>(TaskCreationOptions.RunContinuationsAsynchronously);

        system.ActorOf(Props.Create(() => new Owner(settings, read)));

        Assert.Equal([10_012, 20_012, 30_012, 40_012, 0, 0], await read.Task.WaitAsync(TimeSpan.FromMinutes(1)));
        await system.Terminate();
    }

    private sealed class Owner : ReceiveActor
    {
        public Owner(GroupSettings settings, TaskCompletionSource<List<int>> result)
        {
            var store = new SnapshotStoreClient(Context, settings);
            var chunks = new ChunkStore(store, "chunks", failure => result.TrySetException(new IOException(failure)));
            chunks.ChunksPerRecord = 3;
            var filled = Enumerable.Range(1, 5).Select(static number =>
                (FeedState.Empty.Open with { Number = number }).Add(new byte[10_000 * number], number, 0).Close()).ToList();
            chunks.Open();
            filled[..4].ForEach(chunk => chunks.Append(chunk, static () => { }));
            var (wanted, lengths) = (filled.Select(static one => one.Chunk).Append(filled[1].Chunk with { Digest = 1 }), new List<int>());
            chunks.Await(() => new DirectChunkReader(store, "chunks").TryRun(
                read => lengths.AddRange(wanted.Select(chunk => read(chunk).Length)), () => result.TrySetResult(lengths)));
            Receive<SnapshotStoreCall.Answered>(answer => store.OnAnswered(answer));
        }
    }
}
