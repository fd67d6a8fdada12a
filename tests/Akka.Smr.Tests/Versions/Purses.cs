using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Tests.Versions;

public sealed record Pay(int Amount);

/// <summary>A command that only version 1 handles.</summary>
public sealed record PayTwice(int Amount);

/// <summary>A command that was added in version 2.</summary>
public sealed record PayIn(string Currency, int Amount);

public sealed record Spoil(int Amount);

public sealed record GetSum;

public sealed record IsOpen;

public sealed record SumOf(int Amount);

/// <summary>The snapshot of version 1. Each version has its own snapshot type.</summary>
public sealed record Purse1(int Sum);

public sealed record Purse2(SortedDictionary<string, int> Sums);

/// <summary>Version 1 keeps a single sum. It has no version attribute, like state machines written before versioning existed.</summary>
public sealed class FirstPurse : StateMachineActor
{
    private int _sum;

    public FirstPurse()
    {
        Command<Pay>(pay => new SumOf(_sum += pay.Amount));
        Command<PayTwice>(pay => new SumOf(_sum += 2 * pay.Amount));
        Command<Spoil>(spoil =>
        {
            _sum += spoil.Amount;
            throw new InvalidOperationException("spoiled");
        });
        Command<IsOpen>(_ =>
        {
            Timers.StartSingleTimer("pay", new Pay(1), TimeSpan.FromSeconds(10));
            return Timers.IsTimerActive("pay");
        });
        Query<GetSum>(_ => new SumOf(_sum));
        Snapshot(() => new Purse1(_sum), saved => _sum = saved.Sum);
    }
}

/// <summary>Version 2 keeps a sum per currency and charges a fee of one per payment.</summary>
[StateMachineVersion(2)]
public sealed class SecondPurse : StateMachineActor
{
    private readonly SortedDictionary<string, int> _sums = new(StringComparer.Ordinal) { ["EUR"] = 0 };

    public SecondPurse()
    {
        Command<Pay>(pay => new SumOf(_sums["EUR"] += pay.Amount - 1));
        Command<PayIn>(pay => new SumOf(_sums[pay.Currency] = _sums.GetValueOrDefault(pay.Currency) + pay.Amount - 1));
        Command<Spoil>(spoil =>
        {
            _sums["EUR"] += spoil.Amount;
            throw new InvalidOperationException("spoiled");
        });
        Command<IsOpen>(_ => Timers.IsTimerActive("pay"));
        Query<GetSum>(_ => new SumOf(_sums["EUR"]));
        Snapshot(() => new Purse2(new SortedDictionary<string, int>(_sums, StringComparer.Ordinal)), saved =>
        {
            _sums.Clear();
            foreach (var (currency, sum) in saved.Sums)
                _sums.Add(currency, sum);
        });
        Upgrade<Purse1>(Props.Create<FirstPurse>(), old => _sums["EUR"] = old.Sum);
    }
}

/// <summary>
/// Version 3 keeps the state of version 2 and replaces its class. It runs both versions, and charges a fee of two in version 3.
/// </summary>
[StateMachineVersion(3, Since = 2)]
public sealed class ThirdPurse : StateMachineActor<int>
{
    public ThirdPurse()
        : base(0)
    {
        Command<Pay>((sum, pay) => (sum + pay.Amount - Fee, new SumOf(sum + pay.Amount - Fee)));
        Query<GetSum>((sum, _) => new SumOf(sum));
        Snapshot(sum => new Purse1(sum), saved => saved.Sum);
        Upgrade<Purse1>(Props.Create<FirstPurse>(), (_, old) => old.Sum);
    }

    private int Fee => Apply.Version < 3 ? 1 : 2;
}

/// <summary>Version 4 can upgrade from the state of version 2, but not directly from version 1.</summary>
[StateMachineVersion(4)]
public sealed class FourthPurse : StateMachineActor<int>
{
    public FourthPurse()
        : base(0)
    {
        Query<GetSum>((sum, _) => new SumOf(sum));
        Snapshot(sum => sum, saved => saved);
        Upgrade<Purse2>(Props.Create<SecondPurse>(), (_, old) => old.Sums["EUR"]);
    }
}

/// <summary>Version 3 without any support for earlier versions.</summary>
[StateMachineVersion(3)]
public sealed class NoUpgradePurse : StateMachineActor<int>
{
    public NoUpgradePurse()
        : base(100)
    {
        Command<Pay>((sum, pay) => (sum + pay.Amount, new SumOf(sum + pay.Amount)));
        Query<GetSum>((sum, _) => new SumOf(sum));
        Snapshot(sum => sum, saved => saved);
    }
}
