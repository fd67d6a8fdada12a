namespace Akka.Smr.Byzantine.Consensus;

/// <summary>Computes the thresholds for a number of validators.</summary>
internal static class Quorums
{
    /// <summary>More than two thirds. Any two such sets share an honest validator, also if the count is not 3f + 1.</summary>
    public static int Of(int count) => (2 * count / 3) + 1;

    /// <summary>The number f of faulty validators that are tolerated.</summary>
    public static int Faulty(int count) => (count - 1) / 3;
}
