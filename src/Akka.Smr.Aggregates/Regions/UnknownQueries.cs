namespace Akka.Smr.Aggregates.Regions;

/// <summary>Recognizes the answer of a replica of version 1.4.0 to a query that it does not have.</summary>
internal static class UnknownQueries
{
    public static bool IsAnswerOfEarlierRelease<T>(in SmrResult<T> result) => result.Outcome == SmrOutcome.Rejected
        ? result.Rejection is SmrRejection.NotHandled or SmrRejection.NotYetHandled
        : result.Outcome == SmrOutcome.Failed;
}
