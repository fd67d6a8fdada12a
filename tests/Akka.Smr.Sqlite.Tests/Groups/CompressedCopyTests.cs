using Akka.Smr.Sqlite.Tests.Machines;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

[Trait("Category", "Slow")]
public sealed class CompressedCopyTests
{
    [Fact]
    public void New_member_gets_its_table_pages_compressed() => TableGroup.Run(
        group =>
        {
            using var meter = new CompressionMeter();
            group.Execute<bool>(new Fill(0, 2000));
            group.Snapshot();
            var node = group.Follower();

            TableGroup.Done(group.Await(group.Replace(node)));

            group.AssertConverged();
            Assert.Equal(group.Rows(group.Leader()), group.Rows(node));
            Assert.InRange(meter.Compressed("tables"), 1, meter.Plain("tables") / 2);
        },
        "snapshot-chunk-bytes = 8 KiB, snapshot-window-chunks = 2");
}
