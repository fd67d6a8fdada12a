using Akka.Smr.Aggregates;
using Akka.Smr.Product.Simulation.Workloads.Sagas;

namespace Akka.Smr.Product.Simulation.Workloads.Money;

/// <summary>The sender of a deposit: an account, or one of the subscribers that reward its payments.</summary>
internal enum Payer
{
    Account,
    Points,
    Cashback,
}

/// <summary>A payment, or a reward for it. A held amount counts only after its <see cref="Release"/>.</summary>
internal sealed record Deposit(Guid Payment, string Account, Payer Payer, int Amount, bool IsHeld = false);

internal sealed record Release(Guid Payment, string Account);

internal sealed record Credit(Deposit Deposit, TimeSpan At);

internal sealed record Released(Guid Payment);

internal sealed record WalletState(Credit[] Credits);

/// <summary>Lists every deposit, also a repeated one. Its handlers call a service that sometimes fails.</summary>
internal sealed class Wallet : Aggregate<WalletState>
{
    /// <summary>The id of the wallet that refuses everything.</summary>
    public const string Frozen = "frozen";

    public Wallet(BankServices services)
        : base(new WalletState([]))
    {
        Command<Deposit>((_, deposit) =>
        {
            services.Screen(deposit.Account);
            return Id == Frozen ? Refuse("The wallet is frozen.") : Persist(new Credit(deposit, services.Now));
        });
        Command<Release>((wallet, release) =>
        {
            services.Screen(release.Account);
            return Array.Exists(wallet.Credits, credit => credit.Deposit.IsHeld && credit.Deposit.Payment == release.Payment)
                ? Persist(new Released(release.Payment))
                : Refuse("Nothing is held.");
        });
        Command<Touch>((_, touch) => Persist(touch));
        Event<Credit>(static (wallet, credit) => new WalletState([.. wallet.Credits, credit]));
        Event<Released>(static (wallet, released) => new WalletState(Array.ConvertAll(wallet.Credits, credit =>
            credit.Deposit.Payment == released.Payment ? credit with { Deposit = credit.Deposit with { IsHeld = false } } : credit)));
        Event<Touch>(static (wallet, _) => wallet);
        Query<Show>(static wallet => wallet);
    }
}
