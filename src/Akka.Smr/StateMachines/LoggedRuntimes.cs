using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Remembers the last logged result that another major version of .NET has computed, because that may explain a divergence. A later entry
/// can differ too, since an earlier one may have changed the state without showing it. This is not replicated state.
/// </summary>
internal sealed class LoggedRuntimes(AppliedLevel level)
{
    // The runtime of version 2.0.0. A result that names no runtime stands for it, so the log does not grow on .NET 11.
    private const int Implied = 11;

    // Version 1.4.0 and earlier ones were built for .NET 10. They have written no entry at this level.
    private const int FirstLevelOfImplied = 10;
    private const int Earlier = 10;

    private (LogIndex Index, int Runtime, bool IsRecorded)? _other;

    /// <summary>The major version of .NET that this replica runs on.</summary>
    public int Own { get; set; } = Environment.Version.Major;

    /// <summary>The runtime that this replica logs with its decisions; zero for none.</summary>
    public int OwnToLog => ToLog(Own, level.Value);

    /// <summary>Returns the runtime that a leader logs with its results at a feature level; zero for none.</summary>
    public static int ToLog(int runtime, int featureLevel) =>
        runtime != Implied && featureLevel >= Feature.RecordedRuntime.Level ? runtime : 0;

    /// <summary>Notes the runtime that was logged with the result of an entry; zero if none was.</summary>
    public void Note(LogIndex index, int logged)
    {
        var levelOfEntry = level.At(index.Value);
        var runtime = logged != 0 ? logged : levelOfEntry < FirstLevelOfImplied ? Earlier : Implied;
        if (runtime != Own)
            _other = (index, runtime, IsRecorded: logged != 0 || levelOfEntry >= Feature.RecordedRuntime.Level);
    }

    /// <summary>Forgets all results, because the state was replaced.</summary>
    public void Reset() => _other = null;

    /// <summary>Names both runtimes and the remedy; null if all noted results are from this replica's runtime.</summary>
    public string? Describe() => _other is var (index, runtime, isRecorded)
        ? $"The runtime may be the cause, even if your code is unchanged: entry {index} was {(isRecorded ? "" : "probably ")}computed on "
            + $".NET {runtime}, and this node runs .NET {Own}. They can round and convert numbers differently. To lose nothing, rewrite "
            + $"the handler so that it gives the results of .NET {runtime} here too, and then start it on the same data. See \"Versions of "
            + ".NET\" in the manual's page on platforms."
        : null;
}
