namespace Akka.Persistence.Log.Storage;

/// <summary>The bytes that one step of a verification has read, the completed share of its pass, and the corruption found.</summary>
internal sealed record VerifiedStep(long Bytes, double Progress, IReadOnlyList<Finding> Findings)
{
    public bool IsComplete => Progress >= 1;
}

/// <summary>A corrupt file, or with a persistence id, the first and the last of its corrupt sequence numbers in that file.</summary>
internal sealed record Finding(string File, string Id = "", long From = 0, long To = 0, bool IsSnapshot = false);
