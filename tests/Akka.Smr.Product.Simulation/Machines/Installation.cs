namespace Akka.Smr.Product.Simulation.Machines;

/// <summary>The builds of the probe's state machine.</summary>
internal enum ProbeBuild
{
    Correct,
    ChangedHandler,
    FailingUpgrade,
}

/// <summary>The settings of the site lease. The third site is null for no lease.</summary>
internal sealed record LeaseChoice(string? ThirdSite, int Seconds);

/// <summary>The operator's configuration of one machine. It takes effect at the next start.</summary>
internal sealed class Installation(string member, LeaseChoice lease)
{
    /// <summary>The node's name in groups. A clone has that of its source.</summary>
    public string Member => member;

    /// <summary>The time at which the operator last wiped the disk.</summary>
    public TimeSpan WipedAt { get; set; }

    /// <summary>True for a witness of the groups outside regions. It has full replicas of regions.</summary>
    public bool IsWitness { get; init; }

    public string Zone { get; init; } = "";

    public int Port { get; set; } = 2552;

    public LeaseChoice Lease { get; set; } = lease;

    public ProbeBuild Build { get; set; }

    public bool HoldsLevel { get; set; }

    public bool Joins { get; set; }

    public bool BootstrapsAlone { get; set; }

    public string RestoreFrom { get; set; } = "";

    /// <summary>Applies only with <see cref="RestoreFrom"/>.</summary>
    public string RestoreAt { get; set; } = "0";

    /// <summary>The regions that are restored from another file than <see cref="RestoreFrom"/>.</summary>
    public IReadOnlyList<(string Region, string File)> RegionFiles { get; set; } = [];

    /// <summary>The member list; null for the current servers of the node's site.</summary>
    public IReadOnlyList<Host>? Listed { get; set; }

    /// <summary>True if the node stays down until an operator starts it.</summary>
    public bool IsStopped { get; set; } = true;

    /// <summary>True while a mistake or damage entitles the node's replicas to any fault but a broken invariant.</summary>
    public bool IsSuspect { get; set; }
}
