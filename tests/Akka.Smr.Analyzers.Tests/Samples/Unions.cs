using System.Runtime.CompilerServices;
using Akka.Smr.Aggregates;

namespace Unions;

public sealed record Opened(string Name);

public sealed class Noted
{
    private readonly List<string> _notes = []; // SMR0015

    public void Add(string note) => _notes.Add(note);

    public bool Has(string note) => _notes.Contains(note);
}

public union Change(Opened, Noted);

[Union]
public sealed class Request
{
    public Request(Opened opened) => Value = opened;

    public object? Value { get; }
}

// The handler of a case precedes that of its union, wherever it is declared.
public sealed class Door : Aggregate<int>
{
    public Door()
    {
        Command<Request>((_, _) => Refuse("closed"));
        Command<Opened>((_, opened) => Persist(opened));
        Event<Change>((count, _) => count + 1);
        Event<Opened>((count, _) => count + 2);
    }
}
