using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Replicas.Backups;
using Xunit;

namespace Akka.Smr.Tests.Backups;

public sealed class BackupPinTests
{
    private const int PartBytes = 1024;

    [Theory]
    [InlineData(PartBytes, PartBytes + BackupChunk.HeadBytes, 1)]
    [InlineData(PartBytes + 1, PartBytes, 0)]
    public void Chunk_is_divided_only_if_its_events_exceed_a_part(int eventBytes, int sentBytes, int nextChunk)
    {
        var header = new BackupHeader(Snapshot: null!, Last: default, ClusterTimeTicks: 0, UtcTicks: 0);
        var pin = new BackupPin(1, header, entries: [], new FeedChunk[2]) { Caller = 1, PinnedIn = default, LastEvent = 0 };

        var part = pin.EventsPart(new BackupCursor(1, BackupStage.Events), new byte[eventBytes], PartBytes, "here");

        Assert.Equal((sentBytes, nextChunk), (part.Bytes.Length, BackupCursor.TryDecode(part.Next)!.Item));
    }
}
