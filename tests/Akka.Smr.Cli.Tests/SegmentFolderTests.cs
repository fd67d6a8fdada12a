using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>A killed node whose journal is in segments.</summary>
public sealed class CrashedSegmentNode() : CrashedNode("segments");

/// <summary>Tests the commands on a folder with segments.</summary>
public sealed class SegmentFolderTests(CrashedSegmentNode node) : DataFolderTests(node), IClassFixture<CrashedSegmentNode>
{
    private const string Segment = "events-0000000001.segment";

    [Fact]
    public async Task Verify_finds_a_corrupt_event()
    {
        var copy = Copy("segment bit");
        Flip(Path.Combine(copy, Segment), static bytes => bytes.AsSpan().IndexOf("123456"u8));
        await ExpectFinding(copy, "has a wrong checksum");
    }

    [Theory]
    [InlineData(Segment)]
    [InlineData("events.manifest")]
    public async Task Verify_finds_a_missing_file(string name)
    {
        var copy = Copy(name);
        File.Delete(Path.Combine(copy, name));
        await ExpectFinding(copy, $"{name} is corrupt: it is missing");
    }
}
