using System.Runtime.CompilerServices;

namespace Akka.Smr.Corpus.Tests.Unions;

// Only the union has a handler.
public union Request(Open, Shut);

public sealed record Open(string Name);

public sealed record Shut(string Name);

// Only the cases have handlers.
public union Payment(Pay, Refund);

public sealed record Pay(int Amount);

public sealed record Refund(int Amount);

public union Question(AskSeen, AskFor);

public sealed record AskSeen;

public sealed record AskFor(object? Answer);

public union Outcome(Accepted, Declined);

public sealed record Accepted(int Number);

public sealed record Declined(string Reason);

public union Optional<T>(T, int?);

public union Nested(Outcome, string);

public union Job(Print, Scan);

public sealed record Print(object Result);

public sealed record Scan(object Result);

// Commands that make a handler use any value.
public sealed record ReplyWith(object? Reply);

public sealed record RefuseWith(object Value);

public sealed record Schedule(object Message);

public sealed record RunEffect(object Effect);

public sealed record Store(object Event);

public sealed record Forward(string Id, object Command);

[Union]
public sealed class WithConstructors
{
    public WithConstructors(Accepted accepted) => Value = accepted;

    public WithConstructors(in int number) => Value = number >= 0 ? number : throw new ArgumentOutOfRangeException(nameof(number));

    public object? Value { get; }
}

[Union]
public abstract record WithFactories : WithFactories.IUnionMembers
{
    public interface IUnionMembers
    {
        object? Value { get; }

        static WithFactories Create(Accepted accepted) => new Holding(accepted);
    }

    object? IUnionMembers.Value => ((Holding)this).Content;

    public sealed record Holding(Accepted Content) : WithFactories;
}
