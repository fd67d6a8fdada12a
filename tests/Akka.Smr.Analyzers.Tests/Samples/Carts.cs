using System.Collections.Immutable;
using Akka.Smr.StateMachines;
using Newtonsoft.Json;

namespace Carts;

public sealed record Go;
public sealed record Label(ImmutableHashSet<string> Labels);
public sealed record Weigh(Dictionary<string, int> Weights);
public sealed record All(ImmutableDictionary<string, int> Items);
public sealed record Sequence(IEnumerable<KeyValuePair<string, int>> Pairs);
public sealed record Removed(string Article);
public sealed record Box(object? Value);
public sealed record Line(string Article, ImmutableHashSet<string> Labels);
public sealed record Note(string Text, Note? Next)
{
    [JsonIgnore]
    public ImmutableHashSet<string>? Seen { get; init; }

    public ImmutableHashSet<string> Words => [.. Text.Split(' ')];
}

public sealed record Endless<T>(Endless<List<T>>? Next);

public sealed record CartState(
    ImmutableDictionary<string, int> Items,
    Dictionary<string, int> Weights,
    ImmutableList<Line> Lines,
    ImmutableSortedDictionary<int, string> Places,
    ImmutableList<Note> Notes,
    Endless<int> Endless);

public sealed class Summary(CartState state)
{
    public int Count { get; } = state.Items.Count;
}

/// <summary>Replicas compare replies and events. They ignore the order of a whole set or dictionary in a reply.</summary>
public sealed class Cart : StateMachineActor<CartState>
{
    public Cart(CartState initial)
        : base(initial)
    {
        Command<Go>((s, _) => (s, s.Items));
        Command<Go>((s, _) => (s, s.Weights));
        Command<Go>((s, _) => (s, new Dictionary<string, int>(s.Weights)));
        Command<Go>((s, _) => (s, s.Lines));
        Command<Go>((s, _) => (s, s.Weights.Keys)); // SMR0010
        Command<Go>((s, _) => (s, new Sequence(s.Weights))); // SMR0010
        Command<Go>((s, _) => (s, s.Items.Keys.ToList())); // SMR0010
        Command<Label>((s, c) =>
        {
            Publish(c); // SMR0010
            Publish(new Line("a", c.Labels)); // SMR0010
            Publish(new All(s.Items)); // SMR0010
            Publish(new Box(null) { Value = s.Items.Remove("a") }); // SMR0010
            Publish(s.Items.Select(item => new Removed(item.Key))); // SMR0010
            Timers.StartSingleTimer("all", new All(s.Items), TimeSpan.Zero); // SMR0010
            Effects.Run(s); // SMR0010
            Effects.Tell("/user/mailer", s);
            var all = new All(s.Items);
            Publish(all); // SMR0010
            return (s, null);
        });

        // What has an order, or leaves the collection behind.
        Command<Weigh>((s, c) =>
        {
            Publish(s.Places);
            Publish(s.Endless);
            Publish(new Summary(s));
            Publish(s.Items.Keys.Order(StringComparer.Ordinal).ToList());
            Publish(new Box(s.Notes));
            Publish(new All(ImmutableDictionary<string, int>.Empty));
            Publish(new Line("a", []));
            Publish(c);
            Publish(new Box(c.Weights));
            return (s, s.Items.Count);
        });

        // The next state may hold it, and one replica alone answers a query.
        Command<All>((s, c) => (new CartState(c.Items, s.Weights, s.Lines, s.Places, s.Notes, s.Endless), null));
        Query<int>((s, _) => s.Items);
        Query<long>((s, _) => s);
    }
}
