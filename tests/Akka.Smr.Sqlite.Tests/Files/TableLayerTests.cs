using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Files;

public sealed class TableLayerTests
{
    [Fact]
    public void Large_layer_matches_a_sorted_set_while_its_keys_are_only_partly_sorted()
    {
        var (random, layer, model) = (new Random(1), new TableLayer(), new SortedSet<int>());
        for (var round = 0; round < 60; round++)
        {
            foreach (var number in Enumerable.Range(0, round % 10 == 0 ? 5000 : 10).Select(_ => random.Next(20_000)))
            {
                layer.Apply(TableRow.Create(KeySpace.Rows, KeyOf(number), new byte[random.Next(9)]));
                model.Add(number);
            }

            var (from, descending) = (random.Next(20_000), random.Next(2) == 0);
            layer.Remove(new KeyRange(KeyOf(from + 50), KeyOf(from + 90)));
            model.GetViewBetween(from + 50, from + 89).Clear();
            var expected = model.GetViewBetween(from, from + 199);
            var rows = layer.Scan(new KeyRange(KeyOf(from), KeyOf(from + 200)), descending, static _ => []);
            Assert.Equal((descending ? expected.Reverse() : expected).ToList(), rows.Select(NumberOf));
        }

        var copy = new TableLayer();
        copy.Merge(layer);
        Assert.Equal(model.ToList(), layer.Rows.Select(NumberOf));
        Assert.Equal(copy.Bytes, layer.Bytes);
    }

    private static byte[] KeyOf(int number) => [(byte)(number >> 8), (byte)number];

    private static int NumberOf(TableRow row) => (row.Key[0] << 8) | row.Key[1];
}
