using Akka.Smr.Aggregates;
using Akka.Smr.StateMachines;

namespace UnreachableHandlers;

public interface IAccountMessage;

public sealed record Deposited(int Amount) : IAccountMessage;

public sealed record Withdrawn(int Amount) : IAccountMessage;

public readonly record struct Closed : IAccountMessage;

public abstract class Audited : Aggregate<int>
{
    protected Audited() => DeclareDefault();

    private void DeclareDefault()
    {
        Event<Withdrawn>((sum, e) => sum - e.Amount);
        Event<IAccountMessage>((sum, _) => sum);
    }
}

public sealed class Account : Audited
{
    public Account(bool isClosable)
    {
        Event<Deposited>((sum, e) => sum + e.Amount); // SMR0026
        if (isClosable)
            Event<Closed>((_, _) => 0); // SMR0026

        // Events have their own order, which commands and queries share.
        Command<Deposited>((_, e) => Persist(e));
        Command<IAccountMessage>((_, _) => Refuse("unknown"));
        Query<Withdrawn>(sum => sum); // SMR0026
    }
}

// Nothing is reported unless the earlier handler is certainly declared.
public sealed class Configurable : Aggregate<int>
{
    public Configurable(bool takesAll)
    {
        if (takesAll)
            Event<IAccountMessage>((sum, _) => sum);
        else
            Event<Deposited>((sum, _) => sum);
        DeclareIf(takesAll);
        if (!takesAll)
            Command<Deposited>((_, e) => Persist(e));
    }

    private void DeclareIf(bool takesAll)
    {
        if (!takesAll)
            return;
        Command<object>((_, _) => Refuse("closed"));
    }
}

public sealed class Counter : StateMachineActor<int>
{
    public Counter()
        : base(0)
    {
        Command<object>((count, _) => (count + 1, null));
        Query<string>((count, _) => count); // SMR0026
        Snapshot(count => count, count => count);
    }
}
