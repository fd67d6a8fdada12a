using Akka.Smr.Calls;

namespace Akka.Smr.TestKit.Regions;

/// <summary>
/// Watches the results of the clients. One exception of a handler proves no mistake, because many aggregates refuse by throwing. But a
/// run in which the clients achieve nothing keeps every invariant, and must not pass.
/// </summary>
internal sealed class ClientProgress(RegionParts parts)
{
    private const int MinErrors = 10;

    private const string MissingDeclaration = "Declare Event<";

    private bool _hasProgress;
    private long _errors;
    private string? _lastError;

    /// <summary>Returns true if no retry can overcome a rejection.</summary>
    public static bool IsPermanent(SmrRejection rejection) => rejection is SmrRejection.TooLarge or SmrRejection.NotSerializable
        or SmrRejection.NotHandled or SmrRejection.KeyReused or SmrRejection.InvalidKey or SmrRejection.InvalidChange;

    public void Note(SmrResult<object?> result)
    {
        var hasThrown = result is { Outcome: SmrOutcome.Failed, Failure: SmrFailure.Threw };
        if (!hasThrown && (result.Outcome != SmrOutcome.Rejected || !IsPermanent(result.Rejection)))
        {
            _hasProgress |= result.Outcome is SmrOutcome.Done or SmrOutcome.Failed;
            return;
        }

        var error = _lastError = result.Detail ?? "";
        _errors++;
        if (error.Contains(MissingDeclaration, StringComparison.Ordinal))
            parts.Fail($"a command has failed. {error}");
    }

    /// <summary>Notes an operation that has ended. It counts as done, unless it returns the result of a call or a transaction.</summary>
    public void Note(Task operation)
    {
        // Those results share no type, and most of them belong to a package that this one does not reference.
        var result = Read(operation, nameof(Task<>.Result));
        if (Read(result, nameof(SmrResult<>.Outcome)) is not SmrOutcome outcome)
        {
            _hasProgress = true;
            return;
        }

        Note(new SmrResult<object?>
        {
            Outcome = outcome,
            Failure = Read(result, nameof(SmrResult<>.Failure)) as SmrFailure? ?? default,
            Rejection = Read(result, nameof(SmrResult<>.Rejection)) as SmrRejection? ?? default,
            Detail = Read(result, nameof(SmrResult<>.Detail)) as string,
        });

        static object? Read(object? owner, string property) => owner?.GetType().GetProperty(property)?.GetValue(owner);
    }

    /// <summary>Throws if the clients have got only errors.</summary>
    public void Check()
    {
        if (!_hasProgress && _errors >= MinErrors)
        {
            throw new SimulationException(
                $"no call of its clients was done or refused, so the test proves nothing. {_errors} of them have thrown or were rejected, "
                + $"the last one with: {_lastError}");
        }
    }
}
