using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Examples;

public sealed record Deposit(int Amount);
public sealed record Withdraw(int Amount);

/// <summary>Reserves an amount for the given number of seconds.</summary>
public sealed record Hold(string Name, int Amount, int Seconds);
public sealed record Release(string Name);
public sealed record ReleaseAll;

/// <summary>Runs an effect that sends a reminder.</summary>
public sealed record Remind(string Text);
public sealed record Reminded(string By);
public sealed record Close;

/// <summary>Starts a timer and an effect, and then throws at the stage named by <c>Where</c>.</summary>
public sealed record Explode(string Where);
public sealed record GetBalance;
public sealed record IsHeld(string Name);

public interface IMoneyMoved;
public sealed record Deposited(int Amount) : IMoneyMoved;
public sealed record Withdrawn(int Amount) : IMoneyMoved;
public sealed record Held(string Name, int Amount);
public sealed record Released(string Name);
public sealed record Closed(Guid Receipt);
public sealed record Broken;

public sealed record AccountState(int Balance, ImmutableSortedDictionary<string, int> Holds, string LastLetter);

public sealed class Account : Aggregate<AccountState>
{
    public Account()
        : base(new AccountState(0, ImmutableSortedDictionary<string, int>.Empty, ""))
    {
        Command<Deposit>((_, c) => Persist(new Deposited(c.Amount)).Reply(s => s.Balance));
        Command<Withdraw>((state, c) =>
            state.Balance < c.Amount ? Refuse($"only {state.Balance} left") : Persist(new Withdrawn(c.Amount)).Reply(s => s.Balance));
        Command<Hold>((_, c) =>
        {
            Timers.StartSingleTimer(c.Name, new Release(c.Name), TimeSpan.FromSeconds(c.Seconds));
            return Persist(new Withdrawn(c.Amount), new Held(c.Name, c.Amount)).Reply(s => s.Balance);
        });
        Command<Release>((state, c) => state.Holds.TryGetValue(c.Name, out var held)
            ? Persist(new Released(c.Name), new Deposited(held)).Reply(s => s.Balance)
            : Refuse("nothing held"));
        Command<ReleaseAll>((state, _) =>
        {
            Timers.CancelAll();
            return state.Holds.IsEmpty
                ? Reply(0)
                : Persist(state.Holds.SelectMany(held => new object[] { new Released(held.Key), new Deposited(held.Value) }))
                    .Reply(s => s.Balance);
        });
        Command<Remind>((_, c) =>
        {
            Effects.Run(c);
            return Reply("it is on its way");
        });
        Command<Reminded>((_, c) => Persist(new Held(c.By, 0)));
        Command<EffectGivenUp>((_, c) => Persist(new Held(c.Reason, 0)));
        Command<Close>((_, _) => Persist(new Closed(Apply.NewGuid())).End().Reply(s => s.Balance));
        Command<Explode>((_, c) =>
        {
            Timers.StartSingleTimer("never", new Release("never"), TimeSpan.FromSeconds(1));
            Effects.Run(new Remind("never"));
            return c.Where switch
            {
                "decision" => throw new InvalidOperationException("bang"),
                "event" => Persist(new Deposited(1), new Broken()),
                "reply" => Persist(new Deposited(1)).Reply(_ => throw new InvalidOperationException("bang")),
                _ => Persist(new Deposited(1)).Reply(_ => Enumerable.Range(0, 200).Aggregate(new object(), (inner, _) => new[] { inner })),
            };
        });

        Event<Deposited>((state, e) => state with { Balance = state.Balance + e.Amount });
        Event<Withdrawn>((state, e) => state with { Balance = state.Balance - e.Amount });
        Event<Held>((state, e) =>
            state with { Holds = state.Holds.SetItem(e.Name, e.Amount), LastLetter = e.Amount == 0 ? e.Name : state.LastLetter });
        Event<Released>((state, e) => state with { Holds = state.Holds.Remove(e.Name) });
        Event<Closed>((state, _) => state);
        Event<Broken>((_, _) => throw new InvalidOperationException("bang"));

        Query<GetBalance>(state => state.Balance);
        Query<IsHeld>((_, q) => Timers.IsTimerActive(q.Name));

        Tag<IMoneyMoved>("money");
        Tag<Deposited>(e => e.Amount >= 1000 ? ["money", "large"] : []);

        Digest((state, destination) =>
            destination.Write(Encoding.UTF8.GetBytes($"{state.Balance} {string.Join(',', state.Holds)} {state.LastLetter}")));
    }
}
