using System.Collections.Immutable;
using System.Globalization;
using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Tests.Determinism;

/// <summary>A command for the state machines in this file.</summary>
public sealed record Say(string Word);

public sealed record Forget(string Word);

public sealed record GetWords;

/// <summary>A deterministic state machine that uses everything that a handler is allowed to use.</summary>
public sealed class Sound : StateMachineActor
{
    private readonly SortedSet<string> _words = new(StringComparer.Ordinal);
    private Guid _last;

    public Sound()
    {
        Command<Say>(say =>
        {
            _words.Add(say.Word.ToUpperInvariant());
            _last = Apply.NewGuid();
            return $"{Apply.Index} {Apply.UtcNow:O} {Apply.Random.Next(10)} {_last}";
        });
        Command<Forget>(forget => _words.Remove(forget.Word) ? null : Fail("never heard of it"));
        Query<GetWords>(_ => _words.ToArray());
        Snapshot(() => (_words.ToArray(), _last), saved =>
        {
            _words.Clear();
            _words.UnionWith(saved.Item1);
            _last = saved._last;
        });
    }
}

public sealed class ReadsTheClock : StateMachineActor<string>
{
    public ReadsTheClock()
        : base("")
    {
        Command<Say>((_, say) => ($"{say.Word} at {DateTime.Now:O}", null));
        Snapshot(state => state, state => state);
    }
}

public sealed class ReadsTheClockBySeconds : StateMachineActor<long>
{
    public ReadsTheClockBySeconds()
        : base(0)
    {
        Command<Say>((_, _) => (DateTimeOffset.UtcNow.ToUnixTimeSeconds(), null));
        Snapshot(state => state, state => state);
    }
}

public sealed class MakesGuids : StateMachineActor<Guid>
{
    public MakesGuids()
        : base(default)
    {
        Command<Say>((_, _) =>
        {
            var id = Guid.NewGuid();
            return (id, id);
        });
        Snapshot(state => state, state => state);
    }
}

public sealed class WritesAsItsThreadDoes : StateMachineActor<string>
{
    public WritesAsItsThreadDoes()
        : base("")
    {
        Command<Say>((_, say) => (say.Word, (say.Word.Length / 2m).ToString(CultureInfo.CurrentCulture)));
        Snapshot(state => state, state => state);
    }
}

/// <summary>A HashSet reuses the slot of a removed item for the next one. A restored set has no free slots, so its order differs.</summary>
public sealed class ShowsTheOrderOfASet : StateMachineActor
{
    private readonly HashSet<string> _words = [];

    public ShowsTheOrderOfASet()
    {
        Command<Say>(say =>
        {
            _words.Add(say.Word);
            return string.Join(' ', _words);
        });
        Command<Forget>(forget =>
        {
            _words.Remove(forget.Word);
            return null;
        });
        Snapshot(() => _words, saved =>
        {
            _words.Clear();
            _words.UnionWith(saved);
        });
    }
}

/// <summary>An immutable hash set is ordered by hash code, and string hash codes differ in each process.</summary>
public sealed class ShowsTheOrderOfHashCodes : StateMachineActor<ImmutableHashSet<string>>
{
    public ShowsTheOrderOfHashCodes()
        : base([])
    {
        Command<Say>((words, say) =>
        {
            var next = words.Add(say.Word);
            return (next, string.Join(' ', next));
        });
        Snapshot(words => words, words => words);
    }
}

public sealed class ForgetsInItsSnapshot : StateMachineActor
{
    private string _last = "";
    private int _count;

    public ForgetsInItsSnapshot()
    {
        Command<Say>(say =>
        {
            _last = say.Word;
            return ++_count;
        });
        Snapshot(() => _last, saved => _last = saved);
    }
}

public sealed class LosesAComparer : StateMachineActor
{
    private Dictionary<string, int> _words =
        new(EqualityComparer<string>.Create(StringComparer.OrdinalIgnoreCase.Equals, StringComparer.OrdinalIgnoreCase.GetHashCode));

    public LosesAComparer()
    {
        Command<Say>(say => _words[say.Word] = _words.GetValueOrDefault(say.Word) + 1);
        Snapshot(() => _words, saved => _words = saved);
    }
}

public sealed class RestoresOnTop : StateMachineActor
{
    private readonly SortedSet<string> _words = new(StringComparer.Ordinal);

    public RestoresOnTop()
    {
        Command<Say>(say => _words.Add(say.Word));
        Snapshot(() => _words.ToArray(), saved => _words.UnionWith(saved));
    }
}

public sealed class KnowsItsTimeZone : StateMachineActor<int>
{
    public KnowsItsTimeZone()
        : base(0)
    {
        Command<Say>((_, _) => (0, Apply.UtcNow.ToLocalTime().Hour));
        Snapshot(state => state, state => state);
    }
}

/// <summary>A state machine with constructor arguments.</summary>
public sealed class Greets : StateMachineActor<string>
{
    public Greets(string greeting, int times)
        : base("")
    {
        Command<Say>((_, say) => (say.Word, $"{greeting} {say.Word} {times}"));
        Snapshot(state => state, state => state);
    }
}
