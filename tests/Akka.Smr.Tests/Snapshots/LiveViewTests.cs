using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Fidelity;
using Akka.Smr.Tests.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Snapshots in parts whose view is changed by the commands that run between two pieces.</summary>
public sealed class LiveViewTests : MachineTest
{
    private const int Keys = 100;

    [Theory]
    [InlineData("dictionary")]
    [InlineData("copied keys")]
    [InlineData("array")]
    [InlineData("copied list of mutable objects")]
    [InlineData("iterator")]
    public void Snapshot_of_a_live_view_has_no_later_command(string view)
    {
        var (first, second) = (Start(Props.Create(() => new Counters(view))), Start(Props.Create(() => new Counters(view))));
        var at = first.Apply(Script.Command("increment"))[0].At;

        second.Restore(at, first.Capture(at, between: _ => first.Apply(Script.Command("increment"))));

        Assert.NotEqual(Keys, first.Value(new GetSum()));
        Assert.Equal(Keys, second.Value(new GetSum()));
    }

    [Fact]
    public void Stable_views_are_not_taken_for_live_ones()
    {
        var blobs = new List<byte[]> { new byte[3], new byte[4] };
        var parts = ImmutableDictionary<int, Part>.Empty.Add(1, new Part(1, 1)).Add(2, new Part(2, 1));
        var cells = new List<Cell> { new(), new() };
        IEnumerable<object>[] views = [blobs.ToList(), parts.Values, cells.ConvertAll(static cell => new Part(cell.Key, cell.Value))];

        Assert.All(views, view =>
        {
            using var items = view.GetEnumerator();
            items.MoveNext();
            Assert.Null(SharedState.Find(items, [blobs, parts, cells]));
        });
    }

    private sealed record GetSum;

    private sealed record Part(int Key, int Value);

    private sealed class Cell
    {
        public int Key { get; init; }

        public int Value { get; set; }
    }

    private sealed class Counters : StateMachineActor
    {
        private readonly Dictionary<int, int> _values = [];
        private readonly int[] _array = new int[Keys];
        private readonly List<Cell> _cells = [.. Enumerable.Range(0, Keys).Select(static key => new Cell { Key = key })];

        public Counters(string view)
        {
            Command<string>(_ => Enumerable.Range(0, Keys).Sum(key => Set(key, _array[key] + 1)));
            Query<GetSum>(_ => _array.Sum());
            Snapshot(() => PartsOf(view), _values.Clear, part => Set(part.Key, part.Value));
        }

        private int Set(int key, int value) => _values[key] = _array[key] = _cells[key].Value = value;

        private IEnumerable<Part> PartsOf(string view) => view switch
        {
            "dictionary" => _values.Select(static pair => new Part(pair.Key, pair.Value)),
            "copied keys" => _values.Keys.ToList().Select(key => new Part(key, _values[key])),
            "array" => _array.Select(static (value, key) => new Part(key, value)),
            "iterator" => Iterate(),
            _ => _cells.OrderByDescending(static cell => cell.Key).ToList().Select(static cell => new Part(cell.Key, cell.Value)),
        };

        private IEnumerable<Part> Iterate()
        {
            for (var key = 0; key < Keys; key++)
                yield return new Part(key, _array[key]);
        }
    }
}
