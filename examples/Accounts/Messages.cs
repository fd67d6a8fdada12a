namespace Accounts;

/// <summary>Opens an account with a balance of zero.</summary>
public sealed record Open(string Account);

/// <summary>Deposits money into an account.</summary>
public sealed record Deposit(string Account, decimal Amount);

/// <summary>Withdraws money from an account.</summary>
public sealed record Withdraw(string Account, decimal Amount);

/// <summary>Moves money from one account to another, atomically.</summary>
public sealed record Transfer(string From, string To, decimal Amount);

/// <summary>Queries the balance of an account.</summary>
public sealed record GetBalance(string Account);

/// <summary>
/// The balance of an account, which is the reply to every request. For a transfer, it is the balance of the source account.
/// </summary>
public sealed record Balance(string Account, decimal Amount);
