using Akka.Smr.Aggregates.Regions.Transactions;

namespace Akka.Smr.Aggregates;

/// <content>The region's part in transactions.</content>
public sealed partial class RegionClient
{
    /// <summary>
    /// Lists the region's locks and unconfirmed commits. It lists what it can while shards have no majority, and names those shards. Each
    /// of them delays the call by up to twice <c>group.request-timeout</c>.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<SmrResult<TransactionReport>> GetTransactions(CancellationToken cancellationToken = default) =>
        TransactionSurvey.Read(_coordinator, _groups, cancellationToken);
}
