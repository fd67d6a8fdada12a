namespace Bank;

/// <summary>The marker interface to which <c>hocon/hyperion.conf</c> binds its serializer.</summary>
public interface IBankMessage;

/// <summary>Adds to the balance.</summary>
public sealed record Deposit(decimal Amount) : IBankMessage;

/// <summary>Asks for the balance.</summary>
public sealed record GetBalance : IBankMessage;

/// <summary>The balance.</summary>
public sealed record Balance(decimal Value) : IBankMessage;

/// <summary>The snapshot of an account.</summary>
public sealed record AccountState(decimal Balance) : IBankMessage;
