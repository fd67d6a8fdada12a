using System.Collections.Immutable;
using System.ComponentModel;
using System.Globalization;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Values.Code;
using Akka.Smr.Values.Hashes;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Snapshots in parts whose view would be changed by commands between two pieces.</summary>
[Trait("Category", "Slow")]
public sealed class LiveViewTests : OverlappingSnapshotTest
{
    // The snapshot has more pieces than may be kept in memory.
    private const int Keys = 100;

    private static readonly int[] Shared = [1];
    private static readonly object SharedAsObject = Shared;
    private static readonly StringComparer SharedOrder = new SharedStringComparer();

    [Theory]
    [InlineData("dictionary")]
    [InlineData("copied keys")]
    [InlineData("array")]
    [InlineData("copied list of mutable objects")]
    [InlineData("iterator")]
    [InlineData("nested array")]
    [InlineData("reassigned field")]
    [InlineData("state that should be immutable")]
    [InlineData("private field")]
    public void Changed_view_fails_its_snapshot_and_commands_wait_for_the_next(string view)
    {
        var (first, at, piece) = BeginSnapshot(AfterFailedSnapshot(view));
        List<AppendSnapshot> pieces = [piece];
        var (appliedAfter, second) = (0, Start(Machine(view)));
        while (!pieces[^1].IsLast)
        {
            first.Tell(new SnapshotAppended(at));
            var next = first.Probe.ExpectMsg<object>();
            appliedAfter = next is EntriesApplied ? pieces.Count : appliedAfter;
            pieces.Add(next as AppendSnapshot ?? first.Probe.ExpectMsg<AppendSnapshot>());
        }

        second.Restore(at, pieces.ConvertAll(static one => one.Bytes.ToArray()));

        Assert.Equal(3 * Keys, second.Value(new GetSum()));
        Assert.Equal(4 * Keys, first.Value(new GetSum()));
        Assert.InRange(pieces.Count - appliedAfter, 1, 16);
        Assert.Equal((true, false), (pieces[1].IsAwaited, pieces[^1].IsAwaited));
    }

    [Theory]
    [InlineData("immutable")]
    [InlineData("declared")]
    [InlineData("copied array")]
    [InlineData("copied private field")]
    [InlineData("iterator over an immutable field")]
    public void Commands_do_not_wait_for_a_stable_view(string view) => Assert.IsType<AppendSnapshot>(EndOfSnapshot(Start(Machine(view))));

    [Fact]
    public void Failure_of_the_store_ends_the_pause()
    {
        var (replica, at, _) = BeginSnapshot(AfterFailedSnapshot("array"));
        replica.Tell(new SnapshotNotStored(at, "full"));
        replica.Probe.ExpectMsg<EntriesApplied>();
    }

    [Fact]
    public void Installing_a_snapshot_ends_the_pause()
    {
        var replica = AfterFailedSnapshot("array");
        var installed = replica.Apply(Script.Command("increment"))[0].At;
        var pieces = replica.Capture(installed);
        BeginSnapshot(replica);

        replica.Probe.IgnoreMessages(static message => message is AbandonSnapshot);
        replica.Restore(installed, pieces);

        Assert.Equal(3 * Keys, replica.Value(new GetSum()));
    }

    [Fact]
    public void Exception_in_a_part_fails_only_the_snapshot()
    {
        var (replica, _, _) = BeginSnapshot(Start(Machine("throwing")));
        replica.Probe.ExpectMsg<AbandonSnapshot>();
        replica.Probe.ExpectMsg<EntriesApplied>();
        ExpectErrorLogged();
    }

    [Fact]
    public void Only_views_of_immutable_objects_are_proven_stable()
    {
        var parts = ImmutableDictionary<int, Part>.Empty.Add(1, new Part(1, 1));
        var open = ImmutableList.Create<object>(new Part(1, 1), Tuple.Create<object>("text"), default(ImmutableArray<object>));
        IEnumerable<object>[] stable =
        [
            parts.Values, parts.Chunk(2), parts.Values.OrderBy(static part => part.Key), open, open.ToList(), open.Concat(parts.Values),
            open.Add(Tuple.Create(new Counter())), Copy(parts), open.Add(new Described(1)), new Iterators().OverField(),
            ImmutableHashSet.Create(StringComparer.InvariantCulture, "a"),
            ImmutableSortedSet.Create(Comparer<string>.Create(static (left, right) => left.Length - right.Length), "a"),
        ];
        IEnumerable<object>[] unproven =
        [
            open.Add(new Cell()), open.Add(Tuple.Create(new byte[1])), open.Select(_ => parts), open.ToBuilder().Distinct(),
            open.Add(Tuple.Create(() => parts)), open.Add(new Lazy<object>(() => parts)), open.Add(new Counter()), open.Add((nint)1),
            open.Select(static _ => (object)Shared[0]), ReadShared(), open.SelectMany(static _ => ReadShared()),
            open.Select(static _ => SharedAsObject), open.Add(new SharedGetter()), open.Select(static _ => new SharedGetter()),
            open.Distinct(new SharedComparer()), open.Select(static name => File.ReadAllText($"{name}")),
            ImmutableList.Create("file").Select(File.ReadAllText), open.Concat(new Iterators().OverField()), new Iterators().OverArray(),
            new Iterators().InLoop(), new Iterators().AfterYield(), new Iterators().WithCallback(),
            open.Add(Tuple.Create(ImmutableHashSet.Create<string>(new SharedComparer()))),
            parts.WithComparers(null, new SharedComparer()).Values, open.Where(static one => SharedOrder.Equals(one, "a")),
            ImmutableSortedSet.Create(Comparer<string>.Create((_, _) => parts.Count), "a"),
        ];

        Assert.All(stable, static view => Assert.NotNull(Proven(view)));
        Assert.All(unproven, static view => Assert.Null(Proven(view)));
    }

    [Fact]
    public void Part_whose_code_reads_a_mutable_static_field_is_hashed_in_its_serialized_form()
    {
        object[] parts = [new SharedGetter(), new SharedOverride(), new SharedText(), new Described(1)];
        Assert.Equal([false, false, false, true], parts.Select(static part => new PartsHash().TryAdd(part)));
    }

    [Fact]
    public void Proof_of_a_large_view_runs_in_steps()
    {
        var proof = new StableView(visitsPerStep: 11);
        Assert.NotNull(proof.Begin([.. Enumerable.Repeat<object>("immutable", Keys), new Cell()]));
        proof.Continue(toEnd: false);
        Assert.False(proof.IsRefuted);
        proof.Continue(toEnd: false);
        Assert.True(proof.IsRefuted);
    }

    [Fact]
    public void Mutable_object_that_the_proof_finds_late_fails_one_snapshot_and_the_next_is_hashed()
    {
        var replica = Start(Machine("late array"));
        AssertSnapshotFails(replica, "mutable object");
        Assert.IsType<AppendSnapshot>(EndOfSnapshot(replica));
    }

    [Fact]
    public void Live_list_of_immutable_parts_is_copied()
    {
        List<Part> live = [new(1, 1)];
        var view = Proven(live);
        live[0] = new Part(1, 2);
        Assert.Equal([new Part(1, 1)], view);
    }

    [Fact]
    public void Proof_visits_a_shared_object_once()
    {
        var root = Enumerable.Range(0, 60).Aggregate(new object(), static (shared, _) => Tuple.Create(shared, shared));
        Assert.NotNull(Proven([root]));
    }

    [Fact]
    public void Parts_with_different_content_have_different_hashes()
    {
        object?[] parts =
        [
            null, 0, 0L, "", "a", "b", new byte[9], (byte[])[.. new byte[8], 1], (byte[])[1, .. new byte[8]], (int[])[1, 2], (int[])[2, 1],
            (object[])[(object[])[1], 2], (object[])[(object[])[1, 2]], DayOfWeek.Monday, DayOfWeek.Friday,
            new Dictionary<int, Cell> { [1] = new() }, new Dictionary<int, Cell> { [1] = new() { Value = 1 } },
        ];

        Assert.Distinct(parts.Select(static part => new PartsHash() is var hash && hash.TryAdd(part) ? hash.Value : 0).Append(0UL));
    }

    private static IEnumerable<T>? Proven<T>(IEnumerable<T> parts) => new StableView(int.MaxValue).Begin(parts);

    private static IEnumerable<object> ReadShared()
    {
        yield return Shared[0];
    }

    private static IEnumerable<Part> Copy(ImmutableDictionary<int, Part> parts)
    {
        foreach (var (key, part) in parts)
            yield return part with { Key = key };
    }

    private static Props Machine(string view) =>
        view == "state that should be immutable" ? Props.Create(() => new ArrayCounters()) : Props.Create(() => new Counters(view));

    private Replica AfterFailedSnapshot(string view)
    {
        var replica = Start(Machine(view));
        AssertSnapshotFails(replica, "changed while it was written");
        return replica;
    }

    private sealed record GetSum;

    private sealed record Part(int Key, int Value, Version? WithPrivateFields = null);

    private record struct Counter(int Value);

    private sealed record Described(int Value)
    {
        private static readonly Described Zero = new(0);

        public bool IsZero => this == Zero;

        public override string ToString() => $"{Value}";
    }

    private sealed record SharedGetter(int Key = 0)
    {
        [Newtonsoft.Json.JsonIgnore]
        public int Value => Shared[Key];
    }

    private sealed record SharedOverride
    {
        public override string ToString() => $"{Shared[0]}";
    }

    [TypeConverter(typeof(SharedConverter))]
    private sealed record SharedText;

    private sealed class SharedConverter : TypeConverter
    {
        public override object ConvertTo(ITypeDescriptorContext? context, CultureInfo? culture, object? value, Type destinationType) =>
            $"{Shared[0]}";
    }

    private sealed class SharedComparer : EqualityComparer<object>
    {
        public override bool Equals(object? x, object? y) => Shared[0] == 0;

        public override int GetHashCode(object obj) => 0;
    }

    private sealed class SharedStringComparer : StringComparer
    {
        public override int Compare(string? x, string? y) => Shared[0];

        public override bool Equals(string? x, string? y) => Shared[0] == 0;

        public override int GetHashCode(string obj) => 0;
    }

    private sealed class Iterators
    {
        private readonly object[] _array = [1];
        private ImmutableList<object> _items = [1];

        public void Clear() => _items = [];

        public IEnumerable<object> OverField()
        {
            foreach (var item in _items)
                yield return item;
        }

        public IEnumerable<object> OverArray()
        {
            foreach (var item in _array)
                yield return item;
        }

        public IEnumerable<object> InLoop()
        {
            for (var index = 0; index < Keys; index++)
                yield return _items[index];
        }

        public IEnumerable<object> AfterYield()
        {
            yield return "header";
            yield return _items;
        }

        public IEnumerable<object> WithCallback()
        {
            foreach (var item in _items.Select(_ => _items))
                yield return item;
        }
    }

    private sealed class Cell
    {
        public int Key { get; init; }

        public int Value { get; set; }
    }

    private sealed class ArrayCounters : StateMachineActor<int[]>
    {
        public ArrayCounters()
            : base(new int[Keys])
        {
            Command<string>(static (all, _) => (all, Enumerable.Range(0, Keys).Sum(key => ++all[key])));
            Query<GetSum>(static (all, _) => all.Sum());
            Snapshot(static all => all.Select(static (value, key) => new Part(key, value)), [], static (all, part) => [.. all, part.Value]);
        }
    }

    private sealed class Counters : StateMachineActor
    {
        private readonly Dictionary<int, int> _values = [];
        private readonly int[] _array = new int[Keys];
        private readonly List<Cell> _cells = [.. Enumerable.Range(0, Keys).Select(static key => new Cell { Key = key })];
        private ImmutableDictionary<int, int> _immutable =
            Enumerable.Range(0, Keys).ToImmutableDictionary(static key => key, static _ => 0);

        public Counters(string view)
        {
            Command<string>(_ => Enumerable.Range(0, Keys).Sum(key => Set(key, _array[key] + 1)));
            Query<GetSum>(_ => _array.Sum());
            Snapshot(() => PartsOf(view), _values.Clear, part => Set(part.Key, part.Value), isStable: view == "declared");
        }

        private int Set(int key, int value)
        {
            _immutable = _immutable.SetItem(key, value);
            return _values[key] = _array[key] = _cells[key].Value = value;
        }

        private IEnumerable<Part> PartsOf(string view) => view switch
        {
            "dictionary" => _values.Select(static pair => new Part(pair.Key, pair.Value)),
            "copied keys" => _values.Keys.ToList().Select(key => new Part(key, _values[key])),
            "array" => _array.Select(static (value, key) => new Part(key, value)),
            "late array" => Enumerable.Repeat<object>(0, 20_000).Append(_array.ToArray()).ToImmutableList().OfType<int[]>()
                .SelectMany(static all => all).Select(static (sum, key) => new Part(key, sum)),
            "iterator" => Iterate(),
            "nested array" =>
                ImmutableList<int[]>.Empty.Add(_array).SelectMany(static all => all).Select(static (sum, key) => new Part(key, sum)),
            "reassigned field" => _immutable.Keys.Select(key => new Part(key, _immutable[key])),
            "immutable" => _immutable.Select(static pair => new Part(pair.Key, pair.Value)),
            "iterator over an immutable field" => IterateImmutable(),
            "private field" => _array.Select(static (value, key) => new Part(key, value, new Version())),
            "copied private field" => _array.ToArray().Select(static (value, key) => new Part(key, value, new Version())),
            "declared" or "copied array" => _array.ToArray().Select(static (value, key) => new Part(key, value)),
            "throwing" => Iterate().Select(static part => part is (3, 1, _) ? throw new InvalidOperationException("Requested.") : part),
            _ => _cells.OrderByDescending(static cell => cell.Key).ToList().Select(static cell => new Part(cell.Key, cell.Value)),
        };

        private IEnumerable<Part> IterateImmutable()
        {
            foreach (var (key, value) in _immutable)
                yield return new Part(key, value);
        }

        private IEnumerable<Part> Iterate()
        {
            for (var key = 0; key < Keys; key++)
                yield return new Part(key, _array[key]);
        }
    }
}
