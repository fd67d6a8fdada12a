namespace TwoSites;

/// <summary>Compares the accounts with the answers that the customers have received.</summary>
internal static class Audit
{
    /// <summary>
    /// Checks that the money is conserved, and that each transfer is in both of its accounts once, or in neither. Returns the acknowledged
    /// transfers that are in neither.
    /// </summary>
    public static async Task<HashSet<long>> FindLost(Customers customers, CancellationToken cancellationToken)
    {
        HashSet<long> acknowledged = [.. customers.Acknowledged.Keys];
        var accounts = await customers.ReadAccounts(cancellationToken);
        var booked = accounts.SelectMany(account => account.Transfers).Distinct().ToDictionary(id => id, id => customers.Sent[id]);
        foreach (var (number, account) in accounts.Index())
        {
            var own = booked.Where(each => each.Value.From == number || each.Value.To == number).ToList();
            var balance = Account.OpeningBalance + own.Sum(each => each.Value.To == number ? each.Value.Amount : -each.Value.Amount);
            Require(
                account.Transfers.Order().SequenceEqual(own.Select(each => each.Key).Order()),
                $"Account {number} has a transfer twice, or lacks one that the other account has.");
            Require(account.Balance == balance, $"Account {number} has {account.Balance} instead of {balance}.");
        }

        var total = accounts.Sum(account => account.Balance);
        Require(total == Bank.Total, $"The accounts have a total of {total} instead of {Bank.Total}.");
        Console.WriteLine($"\nAudit at {customers.Site}: the total is {total}, and all {booked.Count} transfers are in both accounts.");
        acknowledged.ExceptWith(booked.Keys);
        return acknowledged;
    }

    public static void Require(bool condition, string failure)
    {
        if (!condition)
            throw new InvalidOperationException(failure);
    }
}
