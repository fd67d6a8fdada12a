namespace Akka.Smr.Aggregates.Definitions;

/// <summary>
/// The reserved keys of the timers in which an aggregate keeps failed work. A timer is retried under its own key, so that it can still be
/// cancelled or replaced. These keys are stored, so they must never change.
/// </summary>
internal static class WorkKeys
{
    private const char Reserved = '\0';
    private const string RetriedResult = "\0retry:";
    private const string SetAsideResult = "\0result:";
    private const string SetAsideTimer = "\0timer:";
    private const string SetAsideEffect = "\0effect:";
    private const string LateResult = "\0late:";
    private const string Escaped = "\0user:";

    /// <summary>Returns the key under which a user's timer is stored, so that it cannot pass for failed work.</summary>
    public static string OfTimer(string key) =>
        key is [Reserved, ..] && (IsOfResult(key) || IsSetAside(key) || Has(key, Escaped)) ? Escaped + key : key;

    public static string OfRetriedResult(ulong seed) => $"{RetriedResult}{seed:x16}";

    /// <summary>Returns the key under which an effect that was given up is set aside.</summary>
    public static string OfEffect(ulong seed) => $"{SetAsideEffect}{seed:x16}";

    /// <summary>Returns the key under which the timer with the given key is set aside.</summary>
    public static string SetAside(string key) =>
        Has(key, RetriedResult) ? SetAsideResult + key[RetriedResult.Length..] : SetAsideTimer + key;

    /// <summary>Like <see cref="SetAside"/>, for a result whose aggregate has ended.</summary>
    public static string Late(string retriedResult) => LateResult + retriedResult[RetriedResult.Length..];

    /// <summary>Returns false if the name of a shard's timer, which includes an id, is not that of a retried result.</summary>
    public static bool MayNameRetry(string timerName) => timerName.Contains(RetriedResult, StringComparison.Ordinal);

    public static bool IsOfEffect(string key) => Has(key, SetAsideEffect);

    public static bool IsLate(string key) => Has(key, LateResult);

    /// <summary>Returns true for the key of an effect or its result, and false for that of a user's timer.</summary>
    public static bool IsOfResult(string key) => Has(key, RetriedResult) || Has(key, SetAsideResult) || IsOfEffect(key) || IsLate(key);

    public static bool IsSetAside(string key) => Has(key, SetAsideTimer) || Has(key, SetAsideResult) || IsOfEffect(key) || IsLate(key);

    /// <summary>Returns the name that operators see.</summary>
    public static string NameOf(string key) => key is [Reserved, .. var name] ? name : key;

    public static string OfName(string name) => Reserved + name;

    /// <summary>Returns the key of an earlier timer with this key that is set aside; null if there is none.</summary>
    public static string? FindSetAside(AggregateMetadata metadata, string key) =>
        metadata.Timers is { Min: [Reserved, ..] } timers && timers.TryGetValue(SetAsideTimer + key, out var found) ? found : null;

    private static bool Has(string key, string prefix) => key.StartsWith(prefix, StringComparison.Ordinal);
}
