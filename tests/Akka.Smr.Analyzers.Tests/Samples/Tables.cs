using Akka.Actor;
using Akka.Smr;
using Akka.Smr.StateMachines;

namespace Tables;

public sealed record Add(int Count);
public sealed record Note(string Text);

public sealed class Careless : TableStateMachine
{
    private readonly Dictionary<int, int> _counts = [];
    private int _next;

    [Transient]
    private int _last;

    public Careless(int first)
    {
        var stock = Table<int, int>("stock");
        var total = 0;
        Command<Add>(c => stock[++_next] = c.Count); // SMR0018
        Command<Note>(c =>
        {
            total += c.Text.Length; // SMR0018
            first++; // SMR0018
            _counts[1] = 2; // SMR0018
            _last = 1;
            return total + first + _counts[1] + _last;
        });
    }
}

public sealed class Careful : TableStateMachine
{
    private readonly Table<string, int> _notes;

    public Careful(int step)
    {
        _notes = Table<string, int>("notes");
        var stock = Table<int, int>("stock");
        var limit = 10;
        limit += step;
        Command<Add>(c =>
        {
            var sum = 0;
            sum += c.Count;
            stock.Remove(limit);
            return stock[0] = stock.Get(0) + sum;
        });
        Command<Note>(c => _notes[c.Text] = _notes.Get(c.Text) + step);
    }
}

[StateMachineVersion(2)]
public sealed class CarefulV2 : TableStateMachine
{
    public CarefulV2() => Upgrade(Props.Create(() => new Careful(1)));
}
