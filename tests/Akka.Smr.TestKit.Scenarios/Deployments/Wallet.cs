using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

public sealed record TopUp(long Amount);

public sealed record DrawVoucher;

public sealed record GetFunds;

public sealed record GetGroupId;

public sealed record ToppedUp(long Amount, string Note);

/// <summary>Refuses amounts above a limit, which stands for a rule in the code. Its events are long, so that few fill a chunk.</summary>
public sealed class Wallet : StateMachineActor
{
    private long _funds;

    public Wallet(long limit, Func<int> draw)
    {
        Command<TopUp>(topUp =>
        {
            if (topUp.Amount > limit)
                throw new InvalidOperationException("The amount is above the limit.");
            Publish(new ToppedUp(topUp.Amount, new string('x', 20_000)));
            return _funds += topUp.Amount;
        });
        Command<DrawVoucher>(_ => draw());
        Query<GetFunds>(_ => _funds);

        // The id's type belongs to the Raft core, which this project does not reference.
        var api = new StateMachineApi(this);
        Query<GetGroupId>(_ => $"{typeof(StateMachineApi).GetProperty("Group")!.GetValue(api)}");
        Snapshot(() => _funds, saved => _funds = saved);
    }

    public static Props Generous => With(10_000, static () => 0);

    public static Props Strict => With(1000, static () => 0);

    public static Props With(long limit, Func<int> draw) => Props.Create(() => new Wallet(limit, draw));
}
