using Akka.Persistence.Log.Snapshots;
using Akka.Persistence.Log.Storage;
using Xunit;

namespace Akka.Persistence.Log.Tests.Snapshots;

/// <summary>Checks that a corrupt snapshot is reported, instead of being replaced by an older one.</summary>
public class SnapshotCorruptionTests
{
    private static readonly StoredSnapshot Saved = new("p", 7, 8, new StoredPayload(4, "manifest", [1, 2, 3, 4, 5, 6, 7, 8, 9]));

    [Fact]
    public void Flip_or_truncation_at_any_byte_is_detected()
    {
        byte[] file = [.. Saved.Head(), .. Saved.Payload.Bytes];
        var read = StoredSnapshot.Read("x", file);
        Assert.Equal(Saved with { Payload = default }, read with { Payload = default });
        Assert.Equal(Saved.Payload.Bytes, read.Payload.Bytes);
        for (var at = 0; at < file.Length; at++)
        {
            byte[] flipped = [.. file];
            flipped[at] ^= 0xff;
            Assert.True(Record.Exception(() => StoredSnapshot.Read("x", flipped)) is InvalidDataException, $"byte {at} is flipped");
            Assert.True(Record.Exception(() => StoredSnapshot.Read("x", file[..at])) is InvalidDataException, $"it is cut at byte {at}");
        }
    }
}
