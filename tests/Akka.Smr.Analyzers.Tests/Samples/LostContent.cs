using System.Collections.Immutable;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;
using Newtonsoft.Json;

namespace LostContent;

public sealed class Basket
{
    private ImmutableList<string> _lines = []; // SMR0015

    public IReadOnlyList<string> Lines => _lines;

    public Basket With(string article) => new() { _lines = _lines.Add(article) };
}

public abstract class Entity
{
    private readonly List<string> _notes = []; // SMR0015

    public List<string> Notes => _notes;

    public void Note(string text) => _notes.Add(text);
}

public sealed class Customer : Entity
{
    internal int Rank { get; set; } // SMR0015

    public PriorityQueue<string, int> Jobs { get; } = new(); // SMR0015

    public List<StringBuilder> Drafts { get; } = []; // SMR0015
}

public sealed class Misnamed
{
    private readonly int[] _values; // SMR0015

    public Misnamed(int[] numbers) => _values = numbers;

    public int[] Values => _values;
}

public sealed class Captured(int secret, int shown) // SMR0015
{
    public int Shown => shown;

    public bool Matches(int guess) => guess == secret;
}

public sealed class TwoConstructors
{
    private readonly int _total; // SMR0015

    public TwoConstructors() { }

    public TwoConstructors(int total) => _total = total;

    public int Total => _total;
}

public interface IEvent;

public sealed record Scheduled(PriorityQueue<int, int> Queue) : IEvent; // SMR0015

public sealed record Published(StringBuilder Text); // SMR0015

/// <summary>Each of these members is restored, is a cache, or holds no data.</summary>
public sealed class Restored
{
    private readonly object _lock = new();
    private readonly List<string> _lines;
    private readonly Dictionary<string, int> _index = [];
    private int _limit;
    private int? _size;
    private string? _text;
    private int _checksum;

    [Transient]
    private int _hits;

    [JsonProperty]
    private int _version;

    public Restored(IEnumerable<string> lines)
    {
        _lines = [.. lines];
        BuildIndex();
    }

    public IReadOnlyList<string> Lines => _lines;
    public int Limit { get => _limit; private set => _limit = value; }
    public int Count { get; private set; }
    public List<int> Numbers { get; } = [];
    public int Size => _size ??= _lines.Count;

    [JsonIgnore]
    public StringBuilder Scratch { get; } = new();

    public string Text()
    {
        if (_text is null)
            _text = string.Concat(_lines);
        return _text;
    }

    public void Add(string line)
    {
        lock (_lock)
            _lines.Add(line);
        _index[line] = _limit++ + _hits++ + _version++ + _checksum++;
        _text = null;
    }

    private void BuildIndex() => _lines.ForEach(line => _index[line] = 0);

    [OnDeserialized]
    private void Recompute(StreamingContext context) => _checksum = _lines.Count;
}

public readonly struct Money(decimal amount)
{
    private readonly decimal _amount = amount;

    public decimal Amount => _amount;
}

public sealed class Bound
{
    private int _value;

    public void Set(int value) => _value = value;
}

public abstract class BoundSerializer(ExtendedActorSystem system) : Akka.Serialization.Serializer(system)
{
    public override object FromBinary(byte[] bytes, Type type) => new Bound();
}

/// <summary>No state machine stores this type.</summary>
public sealed record Command(PriorityQueue<int, int> Queue);

public sealed record Shop(
    ImmutableList<Basket> Baskets, Customer[] Customers, Captured? Captured, TwoConstructors Two, Restored Restored, Money Money,
    Bound Bound, IActorRef Owner);

public sealed class Store : Aggregate<Shop>
{
    public Store()
    {
        Command<Command>((_, _) => Reply(1));
        Event<IEvent>((state, _) => state);
    }
}

public sealed class Machine : StateMachineActor
{
    private PriorityQueue<int, int> _queue = new();

    public Machine()
    {
        Command<int>(_ =>
        {
            Publish(new Published(new StringBuilder()));
            return null;
        });
        Snapshot(() => _queue, saved => _queue = saved); // SMR0015
        Snapshot(() => _queue.UnorderedItems.ToList(), saved => _queue = new(saved));
        Snapshot(() => new Misnamed([]), _ => { });
    }
}
