namespace Akka.Smr.Product.Simulation.Contracts;

/// <summary>The run of one plan, as workloads see it.</summary>
internal interface IRun
{
    SimulatedWorld World { get; }

    /// <summary>The servers and clients of both sites, in any state. Clones and the lease's third site are not included.</summary>
    IReadOnlyList<Host> Hosts { get; }

    /// <summary>The real folder that has the run's backups.</summary>
    string Folder { get; }

    /// <summary>The site that the operator regards as the primary.</summary>
    string Primary { get; }

    /// <summary>The forks so far, oldest first. Each is listed before it loses anything, and only the last can be unfinished.</summary>
    IReadOnlyList<Fork> Forks { get; }

    /// <summary>The commands that the network has delivered twice.</summary>
    List<Oracle.RepeatedCommand> RepeatedCommands { get; }

    /// <summary>The highest <see cref="Host.Release"/> that every server has, and that will not be rolled back.</summary>
    int Release { get; }

    /// <summary>True if the nodes hold the previous feature level at the start.</summary>
    bool BeginsHeld { get; }

    /// <summary>True once any clock has been wrong.</summary>
    bool HasSkewedClocks { get; }

    /// <summary>True while nodes may still reach a former primary of the database, or owe writes to the new one.</summary>
    bool IsFailingOver { get; }

    /// <summary>Picks a running node for a request: usually of the primary, and sometimes of the other site. Null if none runs.</summary>
    Host? Pick(SeededRandom random);

    /// <summary>Returns one of the values, which depends only on the seed and the name. A failure's report lists the choices.</summary>
    T Choose<T>(string name, params T[] values);

    /// <summary>Counts an outcome for the summary, such as "key expired".</summary>
    void Count(string outcome);

    /// <summary>Writes a line that is shown when a single plan is repeated.</summary>
    void Note(string text);

    /// <summary>Fails the run. It returns, so that actors and tasks can call it. Only the first failure is kept.</summary>
    /// <param name="check">A short, constant name, by which failures are grouped and shrunk.</param>
    /// <param name="detail">What was expected, and what was found.</param>
    void Fail(string check, string detail);
}
