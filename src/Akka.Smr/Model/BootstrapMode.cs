namespace Akka.Smr;

/// <summary>The action of a replica that starts with empty storage.</summary>
public enum BootstrapMode : byte
{
    /// <summary>Bootstrap the group together with the other members, unless it already exists.</summary>
    New = 0,

    /// <summary>Wait to be added to the group. A listed member of another group still helps to bootstrap one that no node has.</summary>
    Join = 1,
}
