namespace Akka.Smr;

/// <summary>The remedy that accompanies every advice that works only while the group has a leader.</summary>
internal static class RecoveryAdvice
{
    public const string Text =
        "If a majority of the members is permanently lost, no member can be added or removed: keep all surviving storage, and recover the "
        + "group with InspectSurvivors and Recover.";
}
