using Akka.Smr.StateMachines;

namespace Consortium;

internal sealed record Pay(string To, long Amount);

internal sealed record GetBalance(string Account);

/// <summary>Each account starts with 1,000. A client can pay only from the account that has its key's name.</summary>
internal sealed class Bank : StateMachineActor
{
    public const long Opening = 1000;

    private Dictionary<string, long> _balances = [];

    /// <param name="falsehood">What a dishonest validator adds to the balances that it reports.</param>
    public Bank(long falsehood)
    {
        Command<Pay>(pay =>
        {
            var from = Apply.Caller!;
            if (pay.Amount <= 0 || pay.Amount > BalanceOf(from))
                return Fail($"The amount must be between 1 and {BalanceOf(from)}.");
            _balances[from] = BalanceOf(from) - pay.Amount;
            _balances[pay.To] = BalanceOf(pay.To) + pay.Amount;
            return BalanceOf(from);
        });
        Query<GetBalance>(query => BalanceOf(query.Account) + falsehood);
        Snapshot(() => _balances.ToDictionary(), saved => _balances = saved);
    }

    private long BalanceOf(string account) => _balances.GetValueOrDefault(account, Opening);
}
