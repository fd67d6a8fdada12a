using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>Lets the package of aggregates refuse the resume of a restored actor that has lost calls which a region has applied.</summary>
[ExtensionApi]
internal sealed class ResumeCheck : IExtension
{
    private volatile Func<SmrClient, CancellationToken, Task<string?>>? _findProblem;

    public static ResumeCheck Of(ActorSystem system) => PerSystem.Get(system, static _ => new ResumeCheck());

    /// <summary>Sets the function that returns the reason why a group must not resume, or null.</summary>
    public void CheckWith(Func<SmrClient, CancellationToken, Task<string?>> findProblem) => _findProblem = findProblem;

    public async Task<SmrResult<bool>> Resume(SmrClient group, CancellationToken cancellationToken)
    {
        if (_findProblem is { } find && await find(group, cancellationToken).ConfigureAwait(false) is { } problem)
            return new SmrResult<bool> { Outcome = SmrOutcome.Rejected, Rejection = SmrRejection.Unavailable, Detail = problem };
        return await group.Calls.Administer<bool>(ResumeScheduledWork.Instance, cancellationToken).ConfigureAwait(false);
    }
}
