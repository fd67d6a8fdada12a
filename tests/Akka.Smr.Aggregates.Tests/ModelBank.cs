using Akka.Smr.Aggregates.Tests.Examples;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>A minimal reference model of the accounts.</summary>
internal sealed class ModelBank
{
    private readonly SortedDictionary<string, ModelAccount> _accounts = new(StringComparer.Ordinal);
    private readonly List<(TimeSpan Due, int Order, string Id, string Name)> _timers = [];
    private int _order;
    private TimeSpan _now;

    public int Count => _accounts.Count;

    /// <summary>Returns the expected reply: a number, or the text of a refusal.</summary>
    public object? Run(string id, object command)
    {
        _order++;
        var account = _accounts.GetValueOrDefault(id) ?? new ModelAccount();
        switch (command)
        {
            case Deposit deposit:
                account.Balance += deposit.Amount;
                break;
            case Withdraw withdraw when withdraw.Amount > account.Balance:
                return $"only {account.Balance} left";
            case Withdraw withdraw:
                account.Balance -= withdraw.Amount;
                break;
            case Hold hold:
                account.Balance -= hold.Amount;
                account.Holds[hold.Name] = hold.Amount;
                _timers.RemoveAll(timer => timer.Id == id && timer.Name == hold.Name);
                _timers.Add((_now + TimeSpan.FromSeconds(hold.Seconds), _order, id, hold.Name));
                break;
            case Release release:
                if (!account.Holds.Remove(release.Name, out var held))
                    return "nothing held";
                account.Balance += held;
                break;
            case ReleaseAll:
                _timers.RemoveAll(timer => timer.Id == id);
                if (account.Holds.Count == 0)
                    return 0;
                account.Balance += account.Holds.Values.Sum();
                account.Holds.Clear();
                break;
            case Close:
                _timers.RemoveAll(timer => timer.Id == id);
                _accounts.Remove(id);
                return account.Balance;
            default:
                return "bang";
        }

        _accounts[id] = account;
        return account.Balance;
    }

    /// <summary>Advances time and returns the reply of each timer that fired.</summary>
    public List<object?> AdvanceTime(TimeSpan time)
    {
        var until = _now + time;
        var answers = new List<object?>();
        while (_timers.Where(timer => timer.Due <= until).Order().FirstOrDefault() is { Id: not null } timer)
        {
            _now = timer.Due;
            _timers.Remove(timer);
            answers.Add(Run(timer.Id, new Release(timer.Name)));
        }

        _now = until;
        return answers;
    }

    private sealed class ModelAccount
    {
        public int Balance { get; set; }

        public SortedDictionary<string, int> Holds { get; } = new(StringComparer.Ordinal);
    }
}
