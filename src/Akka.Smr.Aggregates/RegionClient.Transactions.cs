using Akka.Smr.Aggregates.Regions;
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

    /// <summary>
    /// Like <see cref="ResumeAfterRestore"/>, but goes on although the regions were restored to different moments, or although one of them
    /// cannot be read. <b>Transactions between them may stay partly applied.</b> A warning names the shards and the time. It also
    /// accepts a loss that a transaction has found after the resume.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<bool>> ResumeWithPartialTransactions(CancellationToken cancellationToken = default) =>
        new RegionBackup(_coordinator, _groups).Resume(acceptsPartialTransactions: true, cancellationToken);
}
