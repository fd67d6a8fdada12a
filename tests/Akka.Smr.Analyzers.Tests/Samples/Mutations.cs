using System.Collections.Immutable;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;

namespace Mutations;

public sealed record Add(string Article);

public struct Point
{
    public int X;
}

public sealed class Line
{
    public int Count { get; set; }
}

public sealed class Basket
{
    private int? _size;

    [Transient]
    public int Hits;

    public Point Place;

    public List<string> Names { get; set; } = [];
    public List<Line> Lines { get; set; } = [];
    public SortedDictionary<int, Line> ById { get; set; } = [];
    public ImmutableList<string> Notes { get; set; } = [];
    public Line? Gift { get; set; }
    public List<string> NamesCopy => [.. Names];

    public void Put(string name) => Append(name);

    public int Size() => _size ??= Names.Count;

    public Basket Copy() => new() { Names = [.. Names] };

    private void Append(string name) => Names.Add(name);
}

public sealed class Cart : Aggregate<Basket>
{
    public Cart()
    {
        Command<Add>((state, c) =>
        {
            state.Names.Add(c.Article); // SMR0016
            state.Notes = state.Notes.Add(c.Article); // SMR0016
            state.Lines[0].Count++; // SMR0016
            state.Lines.First().Count += 2; // SMR0016
            state.ById[1] = new Line(); // SMR0016
            state.Place.X = 1; // SMR0016
            state.Names?.Clear(); // SMR0016
            Empty(state.Lines); // SMR0016
            var names = state.Names;
            names.Remove(c.Article); // SMR0016
            foreach (var line in state.Lines)
                line.Count = 0; // SMR0016
            if (state.ById.TryGetValue(1, out var found))
                found.Count = 0; // SMR0016
            return Persist(c);
        });

        // An aggregate root may apply the events that it raises, but only if the handler persists some.
        Command<Add>((state, c) =>
        {
            state.Put(c.Article);
            return Persist(c).Reply(0);
        });
        Command<Add>((state, c) =>
        {
            state.Put(c.Article); // SMR0016
            return c.Article.Length > 0 ? Reply(0) : Refuse("empty");
        });

        // Copies, caches and new objects are not the state.
        Command<Add>((state, c) =>
        {
            var names = state.Names.ToList();
            names.Add(c.Article);
            state.NamesCopy.Add(c.Article);
            state.Copy().Put(c.Article);
            state.Hits++;
            var place = state.Place;
            place.X = 1;
            var gift = state.Gift;
            gift = new Line();
            gift.Count = 1;
            Empty([.. state.Lines]);
            return Reply((state.Size(), state.Notes.Add(c.Article), new Line { Count = 1 }, place));
        });
        Query<int>(state => state.Names.Remove("a")); // SMR0016
        Event<Add>((state, e) =>
        {
            state.Names.Add(e.Article); // SMR0017
            return state;
        });
        Event<int>((state, _) =>
        {
            state = state.Copy();
            state.Put("a");
            return state;
        });
    }

    private static void Empty(List<Line> lines) => lines.Clear();
}

public sealed class Immutable : StateMachineActor<Basket>
{
    public Immutable()
        : base(new Basket())
    {
        Command<Add>(Handle);
        Snapshot(state => state.Names, new Basket(), (state, name) => state.Copy());
    }

    private static (Basket, object?) Handle(Basket state, Add add)
    {
        state.Put(add.Article); // SMR0016
        return (state, null);
    }
}

public sealed class Mutable : StateMachineActor
{
    private Basket _basket = new();

    public Mutable()
    {
        Command<Basket>(sent => sent.Names.Remove("a") && _basket.Names.Remove("a"));
        Snapshot(() => _basket, saved => _basket = saved);
    }
}
